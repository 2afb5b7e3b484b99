using System.Net.Sockets;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Delivery.Names;

/// <summary>Dedicated threads for name lookups. If the name server does not respond, lookups block for many seconds and
/// would exhaust the thread pool. A database gets at most a quarter of the threads; databases take turns.</summary>
internal sealed class LookupThreads(
    INameLookup names, int threadsMax = 32, Action<Thread>? start = null) : IDisposable
{
    private const int StackBytes = 256 * 1024;
    private static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(30);
    private readonly object _gate = new();
    private readonly int _shareMax = Math.Max(1, threadsMax / 4);
    private readonly Dictionary<string, Share> _shares = [];
    private readonly LinkedList<Share> _turns = [];
    private int _threadCount;
    private int _idleCount;
    private int _waitingCount;
    private bool _isDisposed;

    public Task<NameAnswer> LookUpAsync(string database, string host)
    {
        var answer = new TaskCompletionSource<NameAnswer>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (!_shares.TryGetValue(database, out var share))
            {
                share = new Share(database);
                _shares.Add(database, share);
                _turns.AddLast(share);
            }

            share.Waiting.Enqueue(new Request(host, answer));
            _waitingCount++;
            if (_waitingCount > _idleCount && _threadCount < threadsMax && !TryStartThread() && _threadCount == 0)
            {
                // No thread exists to serve the request. The next lookup tries again to start one.
                _waitingCount--;
                share.Waiting.Dequeue();
                Forget(share);
                answer.SetResult(new([], AttemptError.NoNameAnswer));
            }

            Monitor.Pulse(_gate);
        }

        return answer.Task;
    }

    /// <summary>Ends idle threads now, and busy threads after their lookup.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            Monitor.PulseAll(_gate);
        }
    }

    /// <returns>False if the system cannot start another thread now.</returns>
    private bool TryStartThread()
    {
        var thread = new Thread(Run, StackBytes) { IsBackground = true, Name = "name lookup" };
        try
        {
            (start ?? (static next => next.Start()))(thread);
            _threadCount++;
            return true;
        }
        catch (Exception error) when (error is OutOfMemoryException or ThreadStartException)
        {
            return false;
        }
    }

    private void Forget(Share share)
    {
        _shares.Remove(share.Database);
        _turns.Remove(share);
    }

    private void Run()
    {
        while (Take() is var (share, request))
        {
            var answer = AnswerOf(request.Host);
            lock (_gate)
            {
                share.RunningCount--;
                if (share is { RunningCount: 0, Waiting.Count: 0 })
                {
                    Forget(share);
                }

                Monitor.Pulse(_gate);
            }

            request.Answer.SetResult(answer);
        }
    }

    /// <summary>Waits for a request. Returns null when the thread must end.</summary>
    private (Share Share, Request Request)? Take()
    {
        lock (_gate)
        {
            while (true)
            {
                if (Next() is { } share)
                {
                    share.RunningCount++;
                    _waitingCount--;
                    return (share, share.Waiting.Dequeue());
                }

                _idleCount++;
                var isPulsed = Monitor.Wait(_gate, IdleMax);
                _idleCount--;
                if (_isDisposed || (!isPulsed && Next() is null))
                {
                    _threadCount--;
                    return null;
                }
            }
        }
    }

    /// <summary>Returns the next database, round-robin, that has a waiting request and is below its share.</summary>
    private Share? Next()
    {
        foreach (var share in _turns)
        {
            if (share.Waiting.Count > 0 && share.RunningCount < _shareMax)
            {
                _turns.Remove(share);
                _turns.AddLast(share);
                return share;
            }
        }

        return null;
    }

    private NameAnswer AnswerOf(string host)
    {
        try
        {
            var addresses = names.Lookup(host);
            return addresses.Length > 0 ? new(addresses) : new([], AttemptError.NoSuchName);
        }
        catch (SocketException error)
        {
            return new([], error.SocketErrorCode is SocketError.HostNotFound or SocketError.NoData
                ? AttemptError.NoSuchName
                : AttemptError.NoNameAnswer);
        }
        catch (ArgumentException)
        {
            // The name is too long to exist.
            return new([], AttemptError.NoSuchName);
        }
    }

    private sealed class Share(string database)
    {
        public string Database => database;

        public Queue<Request> Waiting { get; } = [];

        public int RunningCount { get; set; }
    }

    private sealed record Request(string Host, TaskCompletionSource<NameAnswer> Answer);
}
