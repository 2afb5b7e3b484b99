using Orleans.Concurrency;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Links;

namespace TimeMachine.Grains.RaftLog;

/// <summary>Passes the messages of peers to the node's thread, and their requests for a link to its links.
/// </summary>
internal sealed partial class RaftLogGrain(LocalNode local, PeerLinks peers) : Grain, IRaftLogGrain
{
    public Task TakeBatchAsync(Immutable<byte[]> batch)
    {
        local.Host?.TakeBatch(batch.Value);
        return Task.CompletedTask;
    }

    public Task TakeMessageAsync(Immutable<byte[]> message)
    {
        local.Host?.TakeMessage(message.Value);
        return Task.CompletedTask;
    }

    public Task TakeReplyAsync(Immutable<byte[]> reply)
    {
        peers.TakeReply(reply.Value);
        return Task.CompletedTask;
    }

    public Task<LinkOffer?> OfferLinkAsync(int node, SiloAddress silo, int version) =>
        Task.FromResult(peers.Offer(new NodeId(node), silo, version));
}
