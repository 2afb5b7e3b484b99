namespace TimeMachine.Orleans;

/// <summary>Runs the changes of a deadline, and the checks of its job, one after the other. A reentrant grain would
/// otherwise let them overlap. Thread-safe.</summary>
internal sealed class DeadlineTurns
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, (Task Last, int ChangeCount)> _queues = [];

    /// <summary>Returns whether a change of a deadline waits or runs.</summary>
    public bool HasChange(string id)
    {
        lock (_gate)
        {
            return _queues.GetValueOrDefault(id).ChangeCount > 0;
        }
    }

    /// <summary>Runs the work in the caller's context, after all earlier work for the same id.</summary>
    public async Task<T> RunAsync<T>(string id, bool isChange, Func<Task<T>> work)
    {
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var ownCount = isChange ? 1 : 0;
        Task earlier;
        lock (_gate)
        {
            var queue = _queues.GetValueOrDefault(id, (Last: Task.CompletedTask, ChangeCount: 0));
            earlier = queue.Last;
            _queues[id] = (turn.Task, queue.ChangeCount + ownCount);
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
                _queues.Remove(id, out var queue);
                if (queue.Last != turn.Task)
                {
                    _queues[id] = (queue.Last, queue.ChangeCount - ownCount);
                }
            }

            turn.SetResult();
        }
    }
}
