using System.Collections.Concurrent;

/// <summary>No handler ends before the whole backlog exists, and all slots are in use.</summary>
class Handlers(int slotCount)
{
    private readonly TaskCompletionSource _full = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _open = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SemaphoreSlim _ended = new(0);
    private readonly ConcurrentBag<int> _runningCounts = [];
    private int _runningCount;

    public ConcurrentQueue<int> Begun { get; } = [];

    public int RunningMax => _runningCounts.Max();

    public async Task RunAsync(int jobCount)
    {
        await _full.Task;
        _open.SetResult();
        for (var i = 0; i < jobCount; i++)
        {
            await _ended.WaitAsync();
        }
    }

    public async Task HandleAsync(int type)
    {
        Begun.Enqueue(type);
        var count = Interlocked.Increment(ref _runningCount);
        _runningCounts.Add(count);
        if (count >= slotCount)
        {
            _full.TrySetResult();
        }

        await _open.Task;
        await Task.Yield();
        Interlocked.Decrement(ref _runningCount);
        _ended.Release();
    }
}
