using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Node;

/// <summary>A replica's content hash after an entry. The same index and term imply the same entries up to it.</summary>
public readonly record struct ContentMark(LogIndex Index, Term Term, UInt128 Hash);

/// <summary>A replica's recent hashes: the response to a <see cref="NodeMessageKind.HashRequest"/>.</summary>
/// <remarks>Format: docs/formats/peer-batch.md.</remarks>
public sealed record ContentMarks(ReplicaId Replica, IReadOnlyList<ContentMark> Marks)
{
    private const int MarksMax = 64;

    /// <summary>Returns null if the bytes are malformed.</summary>
    public static ContentMarks? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        var replica = new ReplicaId(reader.U64());
        var marks = new List<ContentMark>();
        for (var count = reader.VarInt(MarksMax); count > 0 && !reader.Failed; count--)
        {
            marks.Add(new ContentMark(new LogIndex(reader.I64()), new Term(reader.I64()), reader.U128()));
        }

        return reader.AtEnd ? new ContentMarks(replica, marks) : null;
    }

    public byte[] Encode()
    {
        var writer = new ByteWriter();
        writer.U64(Replica.Value);
        writer.VarInt(Marks.Count);
        foreach (var mark in Marks)
        {
            writer.I64(mark.Index.Value);
            writer.I64(mark.Term.Value);
            writer.U128(mark.Hash);
        }

        return writer.Written.ToArray();
    }
}
