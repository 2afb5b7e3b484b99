namespace TimeMachine.Storage.RaftLog;

/// <summary>A thread that processes all queued items as one batch, in order. It ends at the first exception.</summary>
internal sealed class Worker<T> : IDisposable
{
    private readonly Lock _gate = new();
    private readonly WakeSignal _news = new();
    private readonly Action<List<T>> _work;
    private readonly Action<Exception> _failed;
    private readonly Thread _thread;
    private List<T> _waiting = [];
    private bool _isEnding;

    public Worker(string name, Action<List<T>> work, Action<Exception> failed)
    {
        _work = work;
        _failed = failed;
        _thread = new Thread(Run) { Name = name, IsBackground = true };
        _thread.Start();
    }

    public void Add(T item)
    {
        lock (_gate)
        {
            _waiting.Add(item);
        }

        _news.Set();
    }

    public void Dispose()
    {
        lock (_gate)
        {
            if (_isEnding)
            {
                return;
            }

            _isEnding = true;
        }

        _news.Set();
        _thread.Join();
    }

    private void Run()
    {
        try
        {
            var taken = new List<T>();
            while (TryTake(ref taken))
            {
                _work(taken);
                taken.Clear();
            }
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // After any failure, later items must not count as done: the owner ends the process.
            _failed(error);
        }
    }

    private bool TryTake(ref List<T> taken)
    {
        while (true)
        {
            lock (_gate)
            {
                if (_waiting.Count > 0)
                {
                    (taken, _waiting) = (_waiting, taken);
                    return true;
                }

                _news.Reset();
                if (_isEnding)
                {
                    return false;
                }
            }

            _news.Wait(TimeSpan.FromDays(1));
        }
    }
}
