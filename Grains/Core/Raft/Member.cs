namespace TimeMachine.Core.Raft;

/// <summary>Whether a member counts for majorities. Numbers are stable.</summary>
public enum MemberKind : byte
{
    /// <summary>Counts towards the majority in elections and commits.</summary>
    Voter = 1,

    /// <summary>Receives the log, but does not count towards a majority.</summary>
    Learner = 2,
}

/// <summary>One replica of a group and the node that hosts it.</summary>
public readonly record struct Member(ReplicaId Replica, NodeId Node, MemberKind Kind);

/// <summary>The type of a configuration change. Numbers are stable.</summary>
public enum ConfigurationChangeKind : byte
{
    /// <summary>A new replica begins to receive the log.</summary>
    AddLearner = 1,

    /// <summary>A learner becomes a voter.</summary>
    Promote = 2,

    /// <summary>A member is removed permanently.</summary>
    Remove = 3,
}

/// <summary>A change of a single member, so that the old and new majorities always overlap (thesis 4.1).</summary>
public readonly record struct ConfigurationChange(ConfigurationChangeKind Kind, ReplicaId Replica, NodeId Node);
