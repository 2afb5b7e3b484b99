namespace TimeMachine.Client;

/// <summary>A worker that waits for a due job of its route.</summary>
/// <param name="Route">The id of its route.</param>
/// <param name="OnIdle">Gets the error of each watch after which its wait goes on, or null if it had none.</param>
internal sealed record IdleWorker(string Route, Action<TimeMachineException?> OnIdle)
{
    /// <summary>Gets the number of workers that were woken together; 0 if the wait was stopped.</summary>
    public TaskCompletionSource<int> Woken { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}

/// <summary>The workers for which a <see cref="RouteWatcher"/> waits. Thread-safe.</summary>
internal sealed class IdleWorkers
{
    private readonly List<IdleWorker> _all = [];
    private TaskCompletionSource _change = new();
    private bool _isServed;

    /// <returns>Whether the caller must start the watcher's loop.</returns>
    public bool Add(IdleWorker worker)
    {
        lock (_all)
        {
            var wasServed = _isServed;
            _isServed = true;
            _all.Add(worker);
            _change.TrySetResult();
            return !wasServed;
        }
    }

    /// <summary>Returns a task that completes when a worker comes or goes.</summary>
    /// <returns>Null if no worker is left. The watcher's loop must then end.</returns>
    public Task? NextChangeAsync()
    {
        lock (_all)
        {
            _isServed = _all.Count > 0;
            _change = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _isServed ? _change.Task : null;
        }
    }

    public List<IdleWorker> Copy()
    {
        lock (_all)
        {
            return [.. _all];
        }
    }

    public void Wake(IEnumerable<IdleWorker> workers, int wokenCount)
    {
        lock (_all)
        {
            foreach (var worker in workers.Where(_all.Remove))
            {
                worker.Woken.SetResult(wokenCount);
                _change.TrySetResult();
            }
        }
    }

    /// <summary>Passes an error that has ended the watcher's loop to all workers.</summary>
    public void Fail(Exception error)
    {
        lock (_all)
        {
            _all.ForEach(worker => worker.Woken.SetException(error));
            _all.Clear();
            _isServed = false;
        }
    }
}
