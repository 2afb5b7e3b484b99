using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Peers;

/// <summary>The message that each node sends to all others at a fixed interval.</summary>
/// <param name="Session">Changes when the sender restarts, or may have lost jobs from the receiver.</param>
/// <param name="TakesLeaders">Whether the sender could lead more groups without delaying their jobs.</param>
/// <param name="Heard">The nodes whose lists have reached the sender recently.</param>
/// <remarks>Format: docs/formats/peer-batch.md.</remarks>
internal sealed record ContactList(ulong Session, bool TakesLeaders, List<NodeId> Heard)
{
    /// <summary>Null from a node of 0.5.0 that has not learnt the level yet.</summary>
    public DiskWaits? Disks { get; init; }

    public static ContactList? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        var list = new ContactList(reader.U64(), reader.Bool(), []);
        for (var count = reader.VarInt(ushort.MaxValue); count > 0 && !reader.Failed; count--)
        {
            list.Heard.Add(new NodeId(reader.VarInt(ushort.MaxValue)));
        }

        if (reader.Remaining > 0)
        {
            list = list with { Disks = DiskWaits.Read(ref reader) };
        }

        return reader.AtEnd ? list : null;
    }

    public void Write(ByteWriter writer)
    {
        writer.U64(Session);
        writer.Bool(TakesLeaders);
        writer.VarInt(Heard.Count);
        foreach (var node in Heard)
        {
            writer.VarInt(node.Value);
        }

        Disks?.Write(writer);
    }
}
