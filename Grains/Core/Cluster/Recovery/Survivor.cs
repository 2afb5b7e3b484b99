using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Cluster;

/// <summary>An open replica, described for the decision whether its group has lost its majority.</summary>
public sealed record Survivor
{
    public GroupId Group { get; init; }

    public ReplicaId Replica { get; init; }

    /// <summary>The newest generation of the group that its node knows.</summary>
    public int NewestGeneration { get; init; }

    public Term Term { get; init; }

    /// <summary>The term of its last entry.</summary>
    public Term LastTerm { get; init; }

    public LogIndex LastIndex { get; init; }

    /// <summary>Whether it leads and is in contact with a quorum.</summary>
    public bool IsLeader { get; init; }

    /// <summary>The voters of the newest configuration in its log.</summary>
    public IReadOnlyList<ReplicaId> Voters { get; init; } = [];

    /// <summary>The time of the last command that it has applied; 0 for none. Any committed entry that it lacks was
    /// committed later.</summary>
    public UnixMs AppliedAt { get; init; }

    /// <summary>The number of its unfinished jobs, or of its routes in the system group.</summary>
    public long ItemCount { get; init; }

    /// <summary>The entries of its log that it has not applied. A recovery keeps them too.</summary>
    /// <remarks><see cref="NodeSurvivors"/> encodes it.</remarks>
    public long UnappliedCount { get; init; }

    /// <summary>Orders replicas by how up to date their logs are (Raft paper 5.4.1).</summary>
    internal (Term, LogIndex) LogEnd => (LastTerm, LastIndex);

    internal void Write(ByteWriter writer)
    {
        writer.VarInt(Group.Value);
        writer.U64(Replica.Value);
        writer.VarInt(NewestGeneration);
        writer.VarI64(Term.Value);
        writer.VarI64(LastTerm.Value);
        writer.VarI64(LastIndex.Value);
        writer.Bool(IsLeader);
        ReportLists.Write(writer, Voters, voter => writer.U64(voter.Value));
        writer.VarI64(AppliedAt.Value);
        writer.VarI64(ItemCount);
    }

    internal static Survivor Read(ref ByteReader reader) => new()
    {
        Group = new GroupId(reader.VarInt()),
        Replica = new ReplicaId(reader.U64()),
        NewestGeneration = reader.VarInt(),
        Term = new Term(reader.VarI64()),
        LastTerm = new Term(reader.VarI64()),
        LastIndex = new LogIndex(reader.VarI64()),
        IsLeader = reader.Bool(),
        Voters = ReportLists.Read(ref reader, static (ref ByteReader item) => new ReplicaId(item.U64())),
        AppliedAt = new UnixMs(reader.VarI64()),
        ItemCount = reader.VarI64(),
    };
}
