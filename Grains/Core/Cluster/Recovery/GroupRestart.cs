using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Cluster;

/// <summary>The order to begin a group's next generation on one node.</summary>
public sealed record GroupRestart
{
    public GroupId Group { get; init; }

    /// <summary>The generation to begin. The plan must have it before the order is sent.</summary>
    public int Generation { get; init; }

    public NodeId Node { get; init; }

    /// <summary>The replica to restart. The node creates it if the group has no survivor.</summary>
    public ReplicaId Replica { get; init; }

    /// <summary>Whether the group has a survivor.</summary>
    public bool HasSurvivor { get; init; }

    /// <summary>The term of the replica's last entry. The order is void if its log has changed.</summary>
    public Term LastTerm { get; init; }

    public LogIndex LastIndex { get; init; }

    /// <summary>The log index from which new versions and revisions are counted.</summary>
    public LogIndex NumbersFrom { get; init; }

    /// <summary>Every change that was acknowledged before this time is kept; 0 if all may be lost.</summary>
    public UnixMs KeptUntil { get; init; }

    /// <inheritdoc cref="Survivor.ItemCount"/>
    public long ItemCount { get; init; }

    /// <inheritdoc cref="Survivor.UnappliedCount"/>
    public long UnappliedCount { get; init; }

    /// <summary>Encodes the order for its node, without the fields that only inform the operator.</summary>
    public byte[] Encode()
    {
        var writer = new ByteWriter();
        WriteChoice(writer);
        writer.VarI64(NumbersFrom.Value);
        return writer.Written.ToArray();
    }

    /// <summary>Decodes an order, and ignores appended fields. Returns null if the bytes are malformed.</summary>
    public static GroupRestart? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        var order = new GroupRestart
        {
            Group = new GroupId(reader.VarInt()),
            Generation = reader.VarInt(),
            Node = new NodeId(reader.VarInt()),
            Replica = new ReplicaId(reader.U64()),
            HasSurvivor = reader.Bool(),
            LastTerm = new Term(reader.VarI64()),
            LastIndex = new LogIndex(reader.VarI64()),
            NumbersFrom = new LogIndex(reader.VarI64()),
        };
        return reader.Failed ? null : order;
    }

    /// <summary>Writes the fields that decide what is lost.</summary>
    internal void WriteChoice(ByteWriter writer)
    {
        writer.VarInt(Group.Value);
        writer.VarInt(Generation);
        writer.VarInt(Node.Value);
        writer.U64(Replica.Value);
        writer.Bool(HasSurvivor);
        writer.VarI64(LastTerm.Value);
        writer.VarI64(LastIndex.Value);
    }
}
