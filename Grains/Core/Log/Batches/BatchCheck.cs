namespace TimeMachine.Core.Log;

/// <summary>Verifies synced batches that were read from a running log.</summary>
internal static class BatchCheck
{
    /// <summary>Returns the size of the batch at the start of the bytes; null if its header is damaged.</summary>
    public static int? SizeOf(ReadOnlySpan<byte> bytes, uint epoch) =>
        BatchHeader.TryRead(bytes, out var header) && header.Epoch == epoch ? header.PaddedBytes : null;

    /// <summary>Returns whether the header, all records and the directory of a whole batch are valid.</summary>
    public static bool IsIntact(ReadOnlySpan<byte> batch)
    {
        if (!BatchHeader.TryRead(batch, out var header))
        {
            return false;
        }

        var rest = batch[LogFormat.BatchHeaderBytes..header.Bytes];
        for (var number = 0; number < header.RecordCount; number++)
        {
            if (!RecordHeader.TryRead(rest, header.Epoch, out var record) || !record.IsPayloadGood(rest))
            {
                return false;
            }

            rest = rest[record.PaddedBytes..];
        }

        return BatchDirectory.TryRead(rest, header.RecordCount, header.Epoch, out _);
    }
}
