using TimeMachine.Core.Node;
using TimeMachine.Storage;

namespace TimeMachine.Grains.Hosting;

/// <summary>Runs reads of the disk, many at once and the urgent ones first.</summary>
/// <remarks>A read from the system's cache takes less time than waking a thread. So one thread does the reads of a
/// turn while reads are quick. While they are slow, each thread wakes another before it reads. One group gets at
/// most three quarters of the threads, because all reads of one of its files may hang.</remarks>
internal sealed class FetchThreads : IDisposable
{
    /// <summary>One read in this many takes the lowest priority, so that a saturated disk starves no work.</summary>
    private const int LowestEvery = 8;

    private const int QuickReadsPerThread = 32;

    /// <summary>A slow read raises the score by this much, and a quick one lowers it by 1.</summary>
    private const int SlowScore = 4;

    private const int WakeAgainMs = 50;

    private readonly Lock _gate = new();
    private readonly Queue<Read>[] _queues = [.. Enum.GetValues<FetchPriority>().Select(_ => new Queue<Read>())];
    private readonly Dictionary<GroupId, Share> _shares = [];

    /// <summary>The thread that slept last is woken first, because its stack and buffers are still cached.</summary>
    private readonly Stack<Sleeper> _sleepers = new();

    private readonly int _groupThreadsMax;
    private readonly BackgroundThreads _threads;
    private volatile int _waitingCount;
    private volatile int _score;
    private long _takenCount;
    private volatile bool _isEnding;

    /// <summary>Starts the threads. If a read throws, its thread calls <paramref name="fail"/> and ends.</summary>
    public FetchThreads(int count, Action<Exception> fail)
    {
        _groupThreadsMax = Math.Max(1, count * 3 / 4);
        _threads = new BackgroundThreads("fetches", count, fail);
        for (var i = 0; i < count; i++)
        {
            _threads.Run(RunAll);
        }
    }

    /// <summary>A longer read counts as slow.</summary>
    public TimeSpan QuickMax { get; init; } = TimeSpan.FromMicroseconds(150);

    /// <summary>The caller must call <see cref="Wake"/> again within this time, in ms, because a queued read may wait
    /// behind one that hangs.</summary>
    public int WakeWithinMs => _waitingCount > 0 ? WakeAgainMs : int.MaxValue;

    /// <summary>Queues a read. It may not begin before the next <see cref="Wake"/>.</summary>
    public void Add(FetchPriority priority, Action read, GroupId? group = null)
    {
        lock (_gate)
        {
            _queues[(int)priority].Enqueue(new Read(read, group is { } known ? ShareOf(known) : null));
            _waitingCount++;
        }
    }

    /// <summary>Wakes threads for the waiting reads.</summary>
    public void Wake()
    {
        if (_waitingCount == 0)
        {
            return;
        }

        WakeThreads(1 + (_waitingCount / QuickReadsPerThread));
    }

    /// <summary>Waits for the running reads, and drops the others.</summary>
    public void Dispose()
    {
        _isEnding = true;
        WakeThreads(_threads.Count);
        _threads.Dispose();
    }

    private void WakeThreads(int count)
    {
        // A thread is woken outside the lock, because it needs that lock at once.
        for (; count > 0 && TakeSleeper() is { } sleeper; count--)
        {
            sleeper.Wake();
        }
    }

    private Sleeper? TakeSleeper()
    {
        lock (_gate)
        {
            return _sleepers.TryPop(out var sleeper) ? sleeper : null;
        }
    }

    private Share ShareOf(GroupId group)
    {
        if (!_shares.TryGetValue(group, out var share))
        {
            share = new Share();
            _shares.Add(group, share);
        }

        return share;
    }

    private void RunAll()
    {
        var sleeper = new Sleeper();
        while (!_isEnding)
        {
            RunWaiting();
            if (TryAddSleeper(sleeper))
            {
                sleeper.Sleep();
            }
        }
    }

    private bool TryAddSleeper(Sleeper sleeper)
    {
        lock (_gate)
        {
            if (_waitingCount > 0 || _isEnding)
            {
                return false;
            }

            _sleepers.Push(sleeper);
            return true;
        }
    }

    private void RunWaiting()
    {
        var scoreChange = 0;
        Share? ended = null;
        while (Take(ended, scoreChange) is { } read)
        {
            // Busy cores also make reads seem slow. Few threads wake then, because the queue is soon empty.
            if (_score > 2 * SlowScore)
            {
                Wake();
            }

            var begun = TimeProvider.System.GetTimestamp();
            read.Run();
            scoreChange = TimeProvider.System.GetElapsedTime(begun) > QuickMax ? SlowScore : -1;
            ended = read.Share;
        }
    }

    private Read? Take(Share? ended, int scoreChange)
    {
        lock (_gate)
        {
            _score = Math.Clamp(_score + scoreChange, 0, 4 * SlowScore);
            if (!_isEnding && ended is not null && ended.Deferred.TryDequeue(out var deferred))
            {
                return deferred;
            }

            ended?.ThreadCount -= 1;
            while (Dequeue() is { } read)
            {
                if (read.Share is not { } share || share.ThreadCount < _groupThreadsMax)
                {
                    read.Share?.ThreadCount += 1;
                    return read;
                }

                share.Deferred.Enqueue(read);
            }

            return null;
        }
    }

    /// <summary>The caller holds the lock.</summary>
    private Read? Dequeue()
    {
        if (_waitingCount == 0 || _isEnding)
        {
            return null;
        }

        _waitingCount--;
        var queue = ++_takenCount % LowestEvery == 0
            ? Array.FindLast(_queues, static queue => queue.Count > 0)
            : Array.Find(_queues, static queue => queue.Count > 0);
        return queue!.Dequeue();
    }

    private readonly record struct Read(Action Run, Share? Share);

    private sealed class Sleeper
    {
        private readonly WakeSignal _signal = new();
        private volatile bool _isWoken;

        /// <summary>Returns once for each <see cref="Wake"/>, which may have come first.</summary>
        public void Sleep()
        {
            _signal.Reset();
            while (!_isWoken)
            {
                _signal.Wait(TimeSpan.FromDays(1));
                _signal.Reset();
            }

            _isWoken = false;
        }

        public void Wake()
        {
            _isWoken = true;
            _signal.Set();
        }
    }

    private sealed class Share
    {
        public int ThreadCount { get; set; }

        /// <summary>Reads whose turn came while the group had all its threads. Those threads run them next.</summary>
        public Queue<Read> Deferred { get; } = new();
    }
}
