using TimeMachine.Core.Calls;
using TimeMachine.Core.Cluster;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Grains.Hosting;

/// <summary>An open replica and its ZoneTree partition. Any thread may use the handle: its methods run on the node's
/// thread, which owns the partition.</summary>
internal sealed class ReplicaHandle(NodeHost host, GroupReplica replica)
{
    private volatile bool _isOpen = true;

    public GroupId Group { get; } = replica.Group;

    public ReplicaId Id { get; } = replica.Id;

    /// <summary>False once the replica has ended, was stopped or has lost its rows. A handle never opens again.
    /// </summary>
    public bool IsOpen => _isOpen;

    /// <summary>The partition. Only the node's thread may use it, and replaces it when it installs a snapshot.
    /// </summary>
    public RowTree Partition { get; set; } = (RowTree)replica.Store;

    /// <inheritdoc cref="NodeHost.CallAsync"/>
    public Task<CallAnswer> CallAsync(GroupCall call) => host.CallAsync(Group, call);

    /// <inheritdoc cref="NodeOrders.Carry"/>
    public Task<bool> StepAsync(ReconcileStep step) => host.AskLoopAsync(loop => NodeOrders.Carry(loop, step));

    /// <summary>Reads the replica's status at one moment; null if it is no longer open.</summary>
    /// <param name="node">The name of this node.</param>
    public Task<OpenReplica?> ReadStatusAsync(string node) => host.AskLoopAsync(loop =>
        loop.Core.Engine.Find(Group) is not { LacksRows: false } raft || raft.Self != Id ? null : new OpenReplica
        {
            Node = node,
            VNode = Group.IsSystem ? null : Group.VNode.Value,
            Role = RoleOf(raft),
            Term = raft.Term.Value,
            AppliedIndex = loop.Core.Find(Group)!.Point.Index.Value,
            SegmentCount = Partition.SegmentCount,
            SegmentBytes = Partition.SegmentBytes,
            MemoryBytes = Partition.FreshBytes,
        });

    public void Close() => _isOpen = false;

    private static ReplicaRole RoleOf(RaftCore raft) => raft.Role switch
    {
        RaftRole.Leader => ReplicaRole.Leader,
        RaftRole.Candidate or RaftRole.PreCandidate => ReplicaRole.Candidate,
        RaftRole.Follower => raft.Configuration.IsVoter(raft.Self) ? ReplicaRole.Follower : ReplicaRole.Learner,
        _ => throw new ArgumentOutOfRangeException(nameof(raft), raft.Role, "not a known role"),
    };
}
