using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Routing;

/// <summary>Holds this node's router, which exists only once the node knows the placement of the vnodes.</summary>
internal sealed class LocalRouter(TimeProvider time) : IDisposable
{
    /// <summary>How long a call waits for a starting node.</summary>
    public static readonly TimeSpan OpenWait = TimeSpan.FromSeconds(8);

    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile JobRouter? _current;

    /// <summary>Null until the node is open.</summary>
    public JobRouter? Current => _current;

    public void Open(JobRouter router)
    {
        _current = router;
        _opened.SetResult();
    }

    /// <summary>Sends a call to its group. While the node starts, the call waits for up to 8 s, and is then refused.
    /// </summary>
    public async Task<JobAnswer> AskWhenOpenAsync(GroupId group, GroupCall call)
    {
        await _opened.Task.WaitAsync(OpenWait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _current is { } router
            ? await router.AskAsync(group, call).ConfigureAwait(false)
            : new JobAnswer(ErrorCode.Unavailable);
    }

    public void Dispose() => _current?.Dispose();
}
