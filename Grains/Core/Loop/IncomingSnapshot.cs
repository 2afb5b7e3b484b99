using TimeMachine.Core.Engine;

namespace TimeMachine.Core.Loop;

/// <summary>A snapshot that arrives for a replica of this node.</summary>
/// <param name="group">The group.</param>
/// <param name="replica">The replica.</param>
/// <param name="id">The number of the transfer.</param>
internal sealed class IncomingSnapshot(GroupId group, ReplicaId replica, ulong id)
{
    public GroupId Group { get; } = group;

    public ReplicaId Replica { get; } = replica;

    public ulong Id { get; } = id;

    /// <summary>The rows received so far. Used by background work only.</summary>
    public IReplicaInstall? Install { get; set; }

    /// <summary>Whether the replica ended while its snapshot was being finished: the rows are deleted once they are
    /// closed.</summary>
    public bool IsReplicaEnded { get; set; }

    /// <summary>The last part; set once the core has accepted the snapshot.</summary>
    public ChunkArrival? Last { get; set; }
}
