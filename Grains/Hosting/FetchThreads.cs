using TimeMachine.Core.Node;

namespace TimeMachine.Grains.Hosting;

/// <summary>Runs reads of the disk, many at once and the urgent ones first.</summary>
/// <remarks>A read from the system's cache takes less time than waking a thread. So one thread does the reads of a
/// turn while reads are quick, and each read gets its own thread while they are slow. One group gets at
/// most three quarters of the threads, because all reads of one of its files may hang.</remarks>
internal sealed class FetchThreads : IDisposable
{
    /// <summary>One read in this many takes the lowest priority, so that a saturated disk starves no work.</summary>
    private const int LowestEvery = 8;

    private const int QuickReadsPerThread = 32;

    /// <summary>A slow read raises the score by this much, and a quick one lowers it by 1.</summary>
    private const int SlowScore = 4;

    private static readonly TimeSpan QuickMax = TimeSpan.FromMicroseconds(150);
    private readonly object _gate = new();
    private readonly Queue<Read>[] _queues = [.. Enum.GetValues<FetchPriority>().Select(_ => new Queue<Read>())];
    private readonly Dictionary<GroupId, Share> _shares = [];
    private readonly int _groupThreadsMax;
    private readonly BackgroundThreads _threads;
    private volatile int _waitingCount;
    private int _score;
    private long _takenCount;
    private bool _isEnding;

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

        lock (_gate)
        {
            var count = _score > 2 * SlowScore ? _waitingCount : 1 + (_waitingCount / QuickReadsPerThread);
            for (count = Math.Min(count, _threads.Count); count > 0; count--)
            {
                Monitor.Pulse(_gate);
            }
        }
    }

    /// <summary>Waits for the running reads, and drops the others.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isEnding = true;
            Monitor.PulseAll(_gate);
        }

        _threads.Dispose();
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
        var wasSlow = false;
        Share? ended = null;
        while (Take(ended, wasSlow) is { } read)
        {
            var begun = TimeProvider.System.GetTimestamp();
            read.Run();
            wasSlow = TimeProvider.System.GetElapsedTime(begun) > QuickMax;
            ended = read.Share;
        }
    }

    private Read? Take(Share? ended, bool wasSlow)
    {
        lock (_gate)
        {
            _score = Math.Clamp(_score + (wasSlow ? SlowScore : -1), 0, 4 * SlowScore);
            if (!_isEnding && ended is not null && ended.Deferred.TryDequeue(out var deferred))
            {
                return deferred;
            }

            ended?.ThreadCount -= 1;
            while (WaitForRead() is { } read)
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
    private Read? WaitForRead()
    {
        while (_waitingCount == 0 && !_isEnding)
        {
            Monitor.Wait(_gate);
        }

        if (_isEnding)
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

    private sealed class Share
    {
        public int ThreadCount { get; set; }

        /// <summary>Reads whose turn came while the group had all its threads. Those threads run them next.</summary>
        public Queue<Read> Deferred { get; } = new();
    }
}
