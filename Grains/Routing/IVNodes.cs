using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Grains.Routing;

/// <summary>Sends requests to vnodes. Thread-safe. The test server has its own implementation.</summary>
internal interface IVNodes
{
    /// <summary>The number of vnodes. It is 0 until the node is open, and no method may be called before.</summary>
    public int Count { get; }

    public FeatureLevel Level { get; }

    /// <inheritdoc cref="JobRouter.AskAsync"/>
    public Task<JobAnswer> AskAsync(JobRequest request);

    /// <inheritdoc cref="JobRouter.MayBegin"/>
    public bool MayBegin(string database, int count, long bytes, out int retryAfterMs);

    /// <inheritdoc cref="JobRouter.AskAllAsync"/>
    public Task<JobAnswer[]> AskAllAsync(IReadOnlyList<JobRequest> requests);

    /// <summary>Reads one page of one vnode.</summary>
    public Task<JobAnswer> ListAsync(VNodeId vnode, JobListRequest request);

    /// <summary>Sends a query to one vnode. A successful answer has a result.</summary>
    public Task<JobAnswer> QueryAsync(VNodeId vnode, VNodeQuery query);
}
