using System.Linq;
using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Cluster;

/// <summary>The open replicas of a node, as it saw them at one moment.</summary>
/// <param name="Node">The node.</param>
/// <param name="Tag">The tag of its disk.</param>
/// <param name="LevelMax">The highest feature level that it reads. Only a node of 0.5.0 looks at it.</param>
/// <param name="Numbered">The highest log index in any version or revision that it has.</param>
/// <param name="Replicas">Its replicas that are not damaged.</param>
public sealed record NodeSurvivors(
    NodeId Node, uint Tag, FeatureLevel LevelMax, LogIndex Numbered, IReadOnlyList<Survivor> Replicas)
{
    /// <summary>Encodes the record for another node. A later version may append fields.</summary>
    public byte[] Encode()
    {
        var writer = new ByteWriter();
        writer.VarInt(Node.Value);
        writer.U32(Tag);
        writer.U16(LevelMax.Value);
        writer.VarI64(Numbered.Value);
        ReportLists.Write(writer, Replicas, replica => replica.Write(writer));
        if (Replicas.Any(static replica => replica.UnappliedCount > 0))
        {
            foreach (var replica in Replicas)
            {
                writer.VarI64(replica.UnappliedCount);
            }
        }

        return writer.Written.ToArray();
    }

    /// <summary>Decodes a record, and ignores appended fields. Returns null if the bytes are malformed.</summary>
    public static NodeSurvivors? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        var node = new NodeSurvivors(
            new NodeId(reader.VarInt()),
            reader.U32(),
            new FeatureLevel(reader.U16()),
            new LogIndex(reader.VarI64()),
            ReportLists.Read(ref reader, Survivor.Read));
        var replicas = node.Replicas.ToArray();
        for (var i = 0; i < replicas.Length && reader.Remaining > 0; i++)
        {
            replicas[i] = replicas[i] with { UnappliedCount = reader.VarI64() };
        }

        return reader.Failed ? null : node with { Replicas = replicas };
    }
}
