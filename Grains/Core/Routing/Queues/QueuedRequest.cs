using TimeMachine.Core.Calls;

namespace TimeMachine.Core.Routing;

/// <summary>A request in the <see cref="Intake"/>. <paramref name="Token"/> identifies it in its result,
/// <paramref name="Batch"/> is 0 for a single request, and <paramref name="Since"/> is when it was queued.</summary>
public readonly record struct QueuedRequest(
    ulong Token, KeyedCall Request, ulong Batch, VNodeId VNode, MonoMs Since)
{
    internal const int BytesPerCost = 4 * 1024;

    /// <summary>The database of its job, decoded once.</summary>
    public string Database { get; } = Request.Key.Database;

    /// <summary>The request's weight: 1 for each job, plus 1 for each full 4 KiB of meta.</summary>
    public int Cost => (Request is CreateJobBlock block ? block.Jobs.Length : 1)
        + (Request.PayloadBytes / BytesPerCost);

    /// <summary>Whether it has several jobs, or 4 KiB of meta or more.</summary>
    public bool IsLarge => Cost > 1;
}
