using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Engine;

/// <summary>One group's replica in the engine.</summary>
internal sealed class GroupSlot(RaftCore core)
{
    public RaftCore Core { get; } = core;

    /// <summary>Whether the group is in the list of groups whose output this turn collects.</summary>
    public bool IsTouched { get; set; }

    /// <summary>Whether a read or a call of Beat waits for a heartbeat round that has not begun.</summary>
    public bool WantsRound { get; set; }

    /// <summary>The position in <see cref="QuietGroups.Awake"/>; null while the replica is quiet.</summary>
    public int? AwakeIndex { get; set; }

    /// <summary>The number of heartbeat intervals since the replica woke.</summary>
    public long AwakeBeatCount { get; set; }

    /// <summary>The leader's node while the replica follows quietly; otherwise null.</summary>
    public QuietPair? QuietLeader { get; set; }

    /// <summary>The other members' nodes while the replica leads quietly.</summary>
    public List<QuietPair> QuietFollowers { get; } = [];

    /// <summary>When a quiet leader's node sent the first pulse that named the group.</summary>
    public MonoMs QuietSince { get; set; }

    /// <summary>The last index that a durable checkpoint covers.</summary>
    public LogIndex Checkpoint { get; set; }

    /// <summary>The bytes of the group's entries in memory, as last added to the engine's total.</summary>
    public long HeldBytes { get; set; }

    /// <summary>The last index of the log at the last <see cref="EntryCache.Trim"/>.</summary>
    public LogIndex LastAtTrim { get; set; }

    /// <summary>The nodes of replicas that sent messages to this one; used if the configuration lacks them.</summary>
    public Dictionary<ReplicaId, NodeId> Senders { get; } = [];

    public Dictionary<ReplicaId, SnapshotTransfer> Transfers { get; } = [];

    public SnapshotArrival? Arrival { get; set; }

    /// <summary>The role, term and leader that were last reported to the host.</summary>
    public RoleChange Told { get; set; }
}
