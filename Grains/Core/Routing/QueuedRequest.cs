using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Routing;

/// <summary>A request that waits for its turn.</summary>
/// <param name="Token">Names it in its result.</param>
/// <param name="Request">The request.</param>
/// <param name="Batch">The batch that it belongs to; 0 for a single request.</param>
/// <param name="VNode">The vnode of its job.</param>
/// <param name="Since">Since when it waits.</param>
public readonly record struct QueuedRequest(
    ulong Token, JobRequest Request, ulong Batch, VNodeId VNode, MonoMs Since)
{
    private const int BytesPerCost = 4 * 1024;

    /// <summary>The database of its job, decoded once.</summary>
    public string Database { get; } = Request.Key.Database;

    /// <summary>How much work it is, in small requests.</summary>
    public int Cost => 1 + (Request.Meta.Length / BytesPerCost);
}
