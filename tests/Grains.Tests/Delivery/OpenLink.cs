using System.Collections.Concurrent;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Tests.Delivery;

/// <summary>The node's side of one attempt, which allows the write at once, or when a test says so.</summary>
internal sealed class OpenLink(TaskCompletionSource<bool>? permission = null) : IAttemptLink
{
    private readonly TaskCompletionSource _asked = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly TaskCompletionSource<AttemptResult> _ended =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<AttemptResult> Ended => _ended.Task;

    /// <summary>Ends when the attempt's slots are free.</summary>
    public Task Closed => _closed.Task;

    /// <summary>Ends when the sender has a connection and asks.</summary>
    public Task Asked => _asked.Task;

    /// <summary>The node's decisions about the timeout, in their order. Afterwards, it extends nothing.</summary>
    public ConcurrentQueue<Task<TimeSpan>> Extensions { get; } = [];

    public Task<TimeSpan> ExtendTimeoutAsync() =>
        Extensions.TryDequeue(out var extension) ? extension : Task.FromResult(TimeSpan.Zero);

    public Task<bool> MayWriteAsync()
    {
        _asked.SetResult();
        return permission?.Task ?? Task.FromResult(true);
    }

    public void OnEnded(AttemptResult result)
    {
        _ended.SetResult(result);
        if (!result.IsResponseOpen)
        {
            _closed.SetResult();
        }
    }

    public void OnClosed() => _closed.SetResult();
}
