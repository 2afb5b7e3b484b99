namespace TimeMachine.Grains.Hosting;

/// <summary>Threads that take work from one queue, in order; with several threads, work runs in parallel.</summary>
internal sealed class BackgroundThreads : IDisposable
{
    private readonly object _gate = new();
    private readonly Queue<Action> _work = new();
    private readonly Action<Exception> _fail;
    private readonly List<Thread> _threads = [];
    private bool _isEnding;

    /// <summary>Starts one or more threads. If work throws, its thread calls <c>fail</c> and ends.</summary>
    public BackgroundThreads(string name, int count, Action<Exception> fail)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        _fail = fail;
        for (var number = 0; number < count; number++)
        {
            var thread = new Thread(RunAll) { Name = $"{name} {number}", IsBackground = true };
            _threads.Add(thread);
            thread.Start();
        }
    }

    public int Count => _threads.Count;

    public void Run(Action work)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isEnding, this);
            _work.Enqueue(work);
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>Waits until the queue is empty, then ends the threads.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isEnding = true;
            Monitor.PulseAll(_gate);
        }

        _threads.ForEach(static thread => thread.Join());
    }

    /// <summary>Sleeps until there is work, and returns null at the end. A semaphore would spin first.</summary>
    private Action? Take()
    {
        lock (_gate)
        {
            while (_work.Count == 0 && !_isEnding)
            {
                Monitor.Wait(_gate);
            }

            return _work.TryDequeue(out var work) ? work : null;
        }
    }

    private void RunAll()
    {
        try
        {
            while (Take() is { } work)
            {
                work();
            }
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The failed work may have been a write or sync. The owner ends the process, so that nothing later counts
            // as durable.
            _fail(error);
        }
    }
}
