using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Engine;

/// <summary>An outgoing snapshot for a peer that the log cannot catch up. One part is in flight at a time.</summary>
internal sealed class SnapshotTransfer(ulong snapshotId, ReplicaId peer, NodeId node)
{
    /// <summary>Identifies this transfer. Responses with another id are ignored.</summary>
    public ulong SnapshotId { get; } = snapshotId;

    public ReplicaId Peer { get; } = peer;

    public NodeId Node { get; } = node;

    /// <summary>The byte offset of the current part.</summary>
    public long Offset { get; set; }

    /// <summary>How many times the current part was sent without a response.</summary>
    public int Tries { get; set; }

    /// <summary>When to send the part again; null while it is being read.</summary>
    public MonoMs? RetryAt { get; set; }

    public RaftMessage Part { get; set; }

    /// <summary>The last entry that the snapshot includes.</summary>
    public LogIndex Index { get; set; }
}
