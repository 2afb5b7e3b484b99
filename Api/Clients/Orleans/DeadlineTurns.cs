namespace TimeMachine.Orleans;

/// <summary>Runs the changes of a deadline, and the check of its job, one after the other. A reentrant grain would
/// otherwise let them overlap. Thread-safe.</summary>
internal sealed class DeadlineTurns
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Task> _lastTurns = [];

    /// <summary>Runs the work in the caller's context, after all earlier work for the same id.</summary>
    public async Task<T> RunAsync<T>(string id, Func<Task<T>> work)
    {
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task earlier;
        lock (_gate)
        {
            earlier = _lastTurns.GetValueOrDefault(id, Task.CompletedTask);
            _lastTurns[id] = turn.Task;
        }

        try
        {
            await earlier.WaitAsync(CancellationToken.None).ConfigureAwait(true);
            return await work().ConfigureAwait(false);
        }
        finally
        {
            lock (_gate)
            {
                if (_lastTurns[id] == turn.Task)
                {
                    _lastTurns.Remove(id);
                }
            }

            turn.SetResult();
        }
    }
}
