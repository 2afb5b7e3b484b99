using TimeMachine.Core.Encoding;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Repair;

/// <summary>Lists the positions of a segment's rows, in order. The index and the head file each have all of them, so
/// one of the two may be lost.</summary>
/// <remarks>Format: docs/formats/job-store.md.</remarks>
internal sealed class RowSpans(TreeFiles tree, long segment)
{
    private const int IndexEndBytes = sizeof(byte) + (4 * sizeof(long));

    /// <summary>Returns the positions. A null stands for any number of rows whose positions are lost.</summary>
    public IEnumerable<RowSpan?> Read() => FromHead().Contains(null) && !FromIndex().Contains(null)
        ? FromIndex()
        : FromHead();

    private static List<RowSpan?> DecodeLeaf(byte[]? bytes)
    {
        var spans = new List<RowSpan?>();
        var leaf = new ByteReader(bytes);
        var offset = leaf.VarI64();
        while (leaf.Remaining > 0 && !leaf.Failed)
        {
            leaf.Bytes();
            leaf.VarInt();
            for (var sizes = new ByteReader(leaf.Bytes()); sizes.Remaining > 0 && !sizes.Failed;)
            {
                var span = new RowSpan(offset, sizes.VarInt(), sizes.VarInt());
                spans.Add(span);
                offset = span.End;
            }
        }

        return leaf.Failed ? [null] : spans;
    }

    private IEnumerable<RowSpan?> FromHead()
    {
        using var head = new ReadableBlocks(tree, segment, Segment.HeadCategory);
        var end = 0L;
        for (var at = 0L; at < (head.Length ?? long.MaxValue); at += RowSpan.HeadBytes)
        {
            var span = RowSpan.FromHead(head.Read(at, RowSpan.HeadBytes));

            // A page of another segment's file has valid entries, but they do not continue these.
            yield return span?.Offset >= end ? span : null;
            if (span is null && head.Length is null)
            {
                yield break;
            }

            end = span?.End ?? end;
        }
    }

    private IEnumerable<RowSpan?> FromIndex()
    {
        using var index = new ReadableBlocks(tree, segment, SegmentIndex.Category);
        if (ReadRoot(index) is not { } leaves)
        {
            yield return null;
            yield break;
        }

        foreach (var span in leaves.SelectMany(leaf => DecodeLeaf(index.Read(leaf.Offset, leaf.Bytes))))
        {
            yield return span;
        }
    }

    private List<(long Offset, int Bytes)>? ReadRoot(ReadableBlocks index)
    {
        var endAt = (index.Length ?? 0) - IndexEndBytes;
        var end = new ByteReader(index.Read(endAt, IndexEndBytes));
        var isOfSegment = end.U8() == SegmentIndex.Version && end.I64() == segment;
        end.I64();
        end.I64();
        var rootAt = end.I64();
        if (!isOfSegment || index.Read(rootAt, (int)(endAt - rootAt)) is not { } bytes)
        {
            return null;
        }

        var leaves = new List<(long, int)>();
        var root = new ByteReader(bytes);
        while (root.Remaining > 0 && !root.Failed)
        {
            root.Bytes();
            leaves.Add((root.VarI64(), root.VarInt()));
        }

        return root.Failed ? null : leaves;
    }
}
