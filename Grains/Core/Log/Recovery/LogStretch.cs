namespace TimeMachine.Core.Log;

/// <summary>A byte range of a segment: one batch, or a hole without a valid batch header.</summary>
internal readonly record struct LogStretch(FoundSegment Segment, int Offset, int EndOffset, BatchHeader Header)
{
    public bool IsHole => Header.Epoch == 0;

    public LogPosition Position => new(Segment.Epoch, Offset);

    /// <summary>Splits a segment into stretches. If <paramref name="isLast"/> is true, no later segment records where
    /// this one ends, so the space after its last batch is not a hole.</summary>
    public static void Cut(FoundSegment segment, ulong logId, bool isLast, List<LogStretch> into)
    {
        var at = LogFormat.BlockBytes;
        var lastNumber = 0L;
        while (at < segment.Limit)
        {
            var next = NextBatch(segment, logId, at, lastNumber, out var header);
            if (next > at && (next < segment.Limit || !isLast))
            {
                into.Add(new LogStretch(segment, at, next, default));
            }

            if (next < segment.Limit)
            {
                into.Add(new LogStretch(segment, next, next + header.PaddedBytes, header));
            }

            at = next + header.PaddedBytes;
            lastNumber = header.Number;
        }
    }

    // Returns the offset of the next valid batch that fits in the segment, or the segment's limit if there is none.
    private static int NextBatch(FoundSegment segment, ulong logId, int from, long lastNumber, out BatchHeader header)
    {
        var bytes = segment.Bytes.Span;
        for (var at = from; at < segment.Limit; at += LogFormat.BlockBytes)
        {
            var isBatch = BatchHeader.TryRead(bytes[at..], out header);
            var isOurs = isBatch && header.LogId == logId && header.Slot == segment.Slot;
            isOurs &= header.Epoch == segment.Epoch;

            // A misdirected write can leave a valid batch in the place of an earlier or a later one.
            var isInPlace = header.Number > lastNumber && header.Synced <= new LogPosition(segment.Epoch, at);
            if (isOurs && isInPlace && at + (long)header.Bytes <= segment.Limit)
            {
                return at;
            }
        }

        header = default;
        return segment.Limit;
    }
}
