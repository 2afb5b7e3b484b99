using TimeMachine.Core.Encoding;
using TimeMachine.Core.Replication;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Repair;

/// <summary>Reads the intact rows of a segment whose files may be damaged or missing.</summary>
internal sealed class ReadableSegment(TreeFiles tree, long id)
{
    public long Id => id;

    /// <summary>Returns the rows and tombstones in key order. A null stands for any number of lost ones.</summary>
    public IEnumerable<StoredRow?> Rows()
    {
        using var data = new ReadableBlocks(tree, id, Segment.DataCategory);
        var end = 0L;
        ReadOnlyMemory<byte> previousKey = default;
        foreach (var found in new RowSpans(tree, id).Read())
        {
            if (found?.Offset != end)
            {
                yield return null;
            }

            if (found is not { } span)
            {
                continue;
            }

            var row = Decode(data.Read(span.Offset, span.KeyBytes + span.StoredBytes), span.KeyBytes);
            var isInOrder = row?.Key.Span.SequenceCompareTo(previousKey.Span) > 0;
            yield return isInOrder ? row : null;
            previousKey = isInOrder ? row!.Value.Key : previousKey;
            end = span.End;
        }

        if (end < data.Length)
        {
            yield return null;
        }
    }

    /// <summary>Returns the applied index in the segment's first row; 0 if it has none.</summary>
    public LogIndex ReadCheckpoint()
    {
        if (Rows().FirstOrDefault() is not { Key.Span: [0, (byte)'@'], IsDeleted: false } row)
        {
            return default;
        }

        var point = new ByteReader(row.Value.Span);
        point.U8();
        return new LogIndex(point.I64());
    }

    /// <summary>Returns a test that is false only for keys that the segment has never had.</summary>
    public Func<byte[], bool> ReadFilter()
    {
        var reader = new ByteReader(ReadFilterFile());
        var isOfSegment = reader.I64() == id;
        reader.I64();
        reader.I64();
        var keys = KeyFilter.Read(ref reader);
        return isOfSegment && keys is not null ? key => keys.MayContain(KeyFilter.HashOf(key)) : static _ => true;
    }

    private static StoredRow? Decode(byte[]? bytes, int keyBytes)
    {
        if (bytes is null)
        {
            return null;
        }

        var key = bytes.AsMemory(..keyBytes);
        if (bytes.Length == keyBytes)
        {
            return new StoredRow(key, default) { IsDeleted = true };
        }

        try
        {
            return new StoredRow(key, RowTree.Checked(key.Span, bytes.AsMemory(keyBytes..)));
        }
        catch (StoreDamagedException)
        {
            return null;
        }
    }

    private byte[]? ReadFilterFile()
    {
        try
        {
            return tree.ReadFilter(id);
        }
        catch (IOException)
        {
            // Without its filter, the segment counts as having had every key.
            return null;
        }
    }
}
