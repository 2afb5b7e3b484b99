namespace TimeMachine.Client;

/// <summary>The slots that all workers of an application share. A worker takes some before it pulls. Thread-safe.
/// </summary>
/// <remarks>A free slot goes to the waiting worker that holds the fewest, and among those to the one that has waited
/// longest. So a backlog delays another worker only until a handler ends.</remarks>
internal sealed class HandlerSlots(int limit) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly List<Request> _waiting = [];
    private readonly Dictionary<object, int> _heldCounts = [];
    private readonly ReservedThreads _threads = new();
    private int _usedCount;

    public int Limit => limit;

    /// <summary>Waits for at least one slot.</summary>
    /// <returns>The number of slots taken; 0 if the wait was stopped.</returns>
    public async Task<int> TakeAsync(object worker, int countMax, CancellationToken stop)
    {
        var request = new Request(worker, countMax, new(TaskCreationOptions.RunContinuationsAsynchronously));
        lock (_gate)
        {
            _waiting.Add(request);
            Serve();
        }

        using var onStop = stop.Register(() => Withdraw(request));
        return await request.Taken.Task.WaitAsync(CancellationToken.None).ConfigureAwait(false);
    }

    public void Return(object worker, int count)
    {
        lock (_gate)
        {
            Count(worker, -count);
            Serve();
        }
    }

    public void Dispose() => _threads.Dispose();

    private void Withdraw(Request request)
    {
        lock (_gate)
        {
            if (_waiting.Remove(request))
            {
                request.Taken.SetResult(0);
            }
        }
    }

    private void Serve()
    {
        while (_usedCount < limit && _waiting.MinBy(one => _heldCounts.GetValueOrDefault(one.Worker)) is { } next)
        {
            var evenCount = (limit - _usedCount) / _waiting.Count;
            var count = Math.Clamp(evenCount, 1, next.CountMax);
            _waiting.Remove(next);
            Count(next.Worker, count);
            _threads.RaiseTo(_usedCount);
            next.Taken.SetResult(count);
        }
    }

    private void Count(object worker, int change)
    {
        _usedCount += change;
        _heldCounts[worker] = _heldCounts.GetValueOrDefault(worker) + change;
    }

    private sealed record Request(object Worker, int CountMax, TaskCompletionSource<int> Taken);
}
