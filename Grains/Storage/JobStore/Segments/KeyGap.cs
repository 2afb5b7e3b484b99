namespace TimeMachine.Storage.JobStore;

/// <summary>A half-open range of keys in which a segment has no row and no tombstone.</summary>
/// <param name="from">The first key of the gap.</param>
/// <param name="nextRow">The key of the segment's next row; null if it has none.</param>
internal sealed class KeyGap(byte[] from, byte[]? nextRow)
{
    public bool Covers(KeyRange range) =>
        range.From.AsSpan().SequenceCompareTo(from) >= 0 && (nextRow is null || !range.EndsAfter(nextRow));
}
