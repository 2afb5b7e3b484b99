using Orleans.Concurrency;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Links;

namespace TimeMachine.Grains.Cluster;

/// <summary>Receives messages for a node from its peers, and requests from the node that keeps the cluster.</summary>
[Alias("timemachine.raft-log")]
internal interface IRaftLogGrain : IGrainWithStringKey
{
    /// <summary>Takes a batch of Raft messages of another node. May be lost, repeated or late.</summary>
    [OneWay]
    [Alias("batch")]
    public Task TakeBatchAsync(Immutable<byte[]> batch);

    /// <summary>Takes another message of a node. May be lost, repeated or late.</summary>
    [OneWay]
    [Alias("message")]
    public Task TakeMessageAsync(Immutable<byte[]> message);

    /// <summary>Takes the reply to a call that this node has sent by a peer link. May be lost or late.</summary>
    [OneWay]
    [Alias("reply")]
    public Task TakeReplyAsync(Immutable<byte[]> reply);

    /// <summary>Allows another node to open a peer link to this one.</summary>
    /// <param name="node">The other node's number.</param>
    /// <param name="silo">Its process.</param>
    /// <param name="version">The version of the format that it writes.</param>
    /// <returns>Null if this node has no links, cannot read the format, or does not know the process yet.</returns>
    [ResponseTimeout("00:00:02")]
    [Alias("link")]
    public Task<LinkOffer?> OfferLinkAsync(int node, SiloAddress silo, int version);

    /// <summary>Passes a command to the system group, if this node leads it.</summary>
    /// <param name="command">An encoded <see cref="SystemCommand"/>.</param>
    /// <returns>An encoded <see cref="CallReply"/>.</returns>
    [ResponseTimeout("00:00:20")]
    [Alias("system")]
    public Task<Immutable<byte[]>> CallSystemAsync(Immutable<byte[]> command);

    /// <summary>Counts the unfinished jobs of a route in the vnodes that this node leads.</summary>
    /// <param name="route">The bytes of its key.</param>
    [ResponseTimeout("00:00:02")]
    [Alias("unfinished")]
    public Task<long> CountUnfinishedAsync(Immutable<byte[]> route);

    /// <summary>Counts what a database has stored in the vnodes that this node leads.</summary>
    /// <param name="database">Its name in UTF-8.</param>
    /// <returns>The unfinished jobs, and the bytes of all jobs.</returns>
    [ResponseTimeout("00:00:02")]
    [Alias("use")]
    public Task<long[]> CountDatabaseAsync(Immutable<byte[]> database);

    /// <summary>Returns the node's report; null while the node is not open.</summary>
    [ResponseTimeout("00:00:02")]
    [Alias("report")]
    public Task<NodeReport?> ReportAsync();

    /// <summary>Carries out a step for a group that this node leads.</summary>
    /// <returns>False if it was refused, for example because the group has changed since the decision.</returns>
    [ResponseTimeout("00:00:02")]
    [Alias("step")]
    public Task<bool> StepAsync(GroupStep step);

    /// <summary>Asks the node to end its replicas that are no longer members of their groups. The node itself
    /// checks which of them have left.</summary>
    [ResponseTimeout("00:00:05")]
    [Alias("drop")]
    public Task DropLeftoversAsync();
}
