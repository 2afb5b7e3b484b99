namespace TimeMachine.Core.Log;

/// <summary>The recovered state of one group's replica.</summary>
public sealed class RecoveredGroup
{
    internal RecoveredGroup(GroupId group, ReplicaId replica, GroupCondition status)
    {
        Group = group;
        Replica = replica;
        Status = status;
    }

    public GroupId Group { get; }

    /// <summary>The replica's id; none when damage left no trace of it.</summary>
    public ReplicaId Replica { get; }

    /// <summary>Whether the replica may be served. If it is damaged, only <see cref="Readable"/> and
    /// <see cref="LastIndex"/> describe its log.</summary>
    public GroupCondition Status { get; }

    /// <summary>The term of the last hard state.</summary>
    public Term Term { get; internal set; }

    /// <summary>The vote of the last hard state.</summary>
    public ReplicaId Vote { get; internal set; }

    /// <summary>The commit index of the last hard state. It may be out of date.</summary>
    public LogIndex Commit { get; internal set; }

    /// <summary>The index before the first kept entry.</summary>
    public LogIndex BaseIndex { get; internal set; }

    public Term BaseTerm { get; internal set; }

    /// <summary>The encoded configuration in force at the base index.</summary>
    public ReadOnlyMemory<byte> BaseConfiguration { get; internal set; }

    /// <summary>The entries after the base index, without gaps. Payloads are slices of the files' content.</summary>
    public IReadOnlyList<LogEntry> Entries { get; internal set; } = [];

    /// <summary>The intact entries after the base, in ascending order. A damaged log may lack any of its entries.
    /// </summary>
    public IReadOnlyList<LogEntry> Readable { get; internal init; } = [];

    /// <summary>The index of the log's last entry; null if lost records may have had later entries.</summary>
    public LogIndex? LastIndex { get; internal init; }
}
