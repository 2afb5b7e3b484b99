using Orleans.Concurrency;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Grains.Cluster;

/// <summary>Receives requests for one vnode's replica on one node. Its key is <c>{vnode}@{node}</c>.</summary>
[Alias("timemachine.vnode-replica-door")]
internal interface IVnodeGrain : IGrainWithStringKey
{
    /// <summary>Passes a request to the vnode, if this replica leads it.</summary>
    /// <param name="request">An encoded <see cref="JobRequest"/>.</param>
    /// <returns>An encoded <see cref="CallReply"/>.</returns>
    [ResponseTimeout("00:00:06")]
    [Alias("call")]
    public Task<Immutable<byte[]>> CallAsync(Immutable<byte[]> request);

    /// <summary>Lists jobs of the vnode, if this replica leads it.</summary>
    /// <param name="request">An encoded <see cref="JobListRequest"/>.</param>
    /// <returns>An encoded <see cref="CallReply"/>.</returns>
    [ResponseTimeout("00:00:02")]
    [Alias("list")]
    public Task<Immutable<byte[]>> ListAsync(Immutable<byte[]> request);

    /// <summary>Passes a query to the vnode, if this replica leads it.</summary>
    /// <param name="query">An encoded <see cref="VNodeQuery"/>.</param>
    /// <returns>An encoded <see cref="CallReply"/>.</returns>
    [ResponseTimeout("00:00:04")]
    [Alias("query")]
    public Task<Immutable<byte[]>> QueryAsync(Immutable<byte[]> query);
}
