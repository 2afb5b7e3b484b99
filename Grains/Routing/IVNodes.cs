using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Routing;

/// <summary>Sends requests to vnodes. Thread-safe. The test server has its own implementation.</summary>
internal interface IVNodes
{
    /// <summary>The number of vnodes. It is 0 until the node is open, and no method may be called before.</summary>
    public int Count { get; }

    public FeatureLevel Level { get; }

    /// <summary>This node's copy of the routes, without a proof that it is current; null while the node is not open.
    /// </summary>
    public RouteTable? KnownRoutes => null;

    /// <summary>What the cluster's first start waits for, as a clause for the operator; empty if it is over.</summary>
    public string FirstStartWait => "";

    /// <summary>Waits until <see cref="KnownRoutes"/> has every change that was acknowledged before this call. A new
    /// route is acknowledged before all nodes know it, so call this before you report a route as missing.</summary>
    /// <returns>False if this cannot be proven in time.</returns>
    public Task<bool> ConfirmRoutesAsync() => Task.FromResult(true);

    /// <inheritdoc cref="JobRouter.AskAsync(KeyedCall)"/>
    public Task<JobAnswer> AskAsync(KeyedCall call);

    /// <inheritdoc cref="JobRouter.MayBegin"/>
    public bool MayBegin(string database, int count, long bytes, out int retryAfterMs);

    /// <inheritdoc cref="JobRouter.AskAllAsync"/>
    public Task<JobAnswer[]> AskAllAsync(IReadOnlyList<KeyedCall> calls);

    /// <inheritdoc cref="JobRouter.AskAsync(GroupId, GroupCall)"/>
    public Task<JobAnswer> AskAsync(VNodeId vnode, GroupCall call);

    /// <inheritdoc cref="JobRouter.AskEach"/>
    public List<Task<JobAnswer>> AskEach(List<KeyedCall> calls) => calls.ConvertAll(AskAsync);

    /// <inheritdoc cref="JobRouter.AskVNodes"/>
    public List<Task<JobAnswer>> AskVNodes(List<(VNodeId VNode, GroupCall Call)> calls) =>
        calls.ConvertAll(one => AskAsync(one.VNode, one.Call));

    /// <inheritdoc cref="JobRouter.FindLed"/>
    public bool[] FindLed() => [];
}
