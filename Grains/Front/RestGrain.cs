using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Placement;

namespace TimeMachine.Grains.Front;

/// <summary>Passes a client's requests to the REST operations of this node. Without a directory, each node has its own
/// activation.</summary>
/// <remarks>It is no stateless worker, because a client spreads the calls of those over all gateways. A worker's pulls
/// must stay with one node, and a cancellation must follow its call.</remarks>
[PreferLocalPlacement]
[GrainDirectory(EmptyDirectory.Name)]
[Reentrant]
internal sealed class RestGrain(IRestCalls rest) : Grain, IRestGrain
{
    /// <summary>Requests run on the thread pool, as they do behind the HTTP port.</summary>
    public Task<RestReply> SendAsync(RestMessage request, CancellationToken cancellationToken) =>
        Task.Run(() => rest.SendAsync(request, cancellationToken), cancellationToken);
}
