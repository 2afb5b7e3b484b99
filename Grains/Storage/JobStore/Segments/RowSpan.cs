using TimeMachine.Core.Encoding;

namespace TimeMachine.Storage.JobStore;

/// <summary>The position of a row in a segment's data. <paramref name="StoredBytes"/> is 0 for a tombstone.</summary>
internal readonly record struct RowSpan(long Offset, int KeyBytes, int StoredBytes)
{
    /// <summary>The size of a row's entry in ZoneTree's head file.</summary>
    public const int HeadBytes = 32;

    public long End => Offset + KeyBytes + StoredBytes;

    /// <summary>Decodes an entry of the head file; null if it is malformed.</summary>
    public static RowSpan? FromHead(ReadOnlySpan<byte> entry)
    {
        // Each length is an i32 with four bytes of padding.
        var reader = new ByteReader(entry);
        var keyBytes = (int)reader.I64();
        var keyOffset = reader.I64();
        var storedBytes = (int)reader.I64();
        var valueOffset = reader.I64();
        var isRow = !reader.Failed && keyBytes > 0 && storedBytes >= 0 && valueOffset == keyOffset + keyBytes;
        return isRow ? new RowSpan(keyOffset, keyBytes, storedBytes) : null;
    }
}
