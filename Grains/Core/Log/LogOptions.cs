namespace TimeMachine.Core.Log;

/// <summary>The sizes and limits of a node's log. <see cref="Check"/> validates them.</summary>
public sealed record LogOptions
{
    /// <summary>The smallest segment: two headers and a few small batches.</summary>
    public const int SegmentBytesMin = 8 * 1024;

    /// <summary>The largest segment: an offset must fit in 30 bits.</summary>
    public const int SegmentBytesLimit = 1 << 30;

    /// <summary>A random id from the node's identity. Recovery ignores segments with another id.</summary>
    public ulong LogId { get; init; } = 1;

    /// <summary>The full size of a segment, in bytes; a multiple of 4,096. Fixed for the life of a log.</summary>
    public int SegmentBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>Whether a new log begins small, and grows when it needs to. Only for a node without peers.</summary>
    public bool GrowsWithLoad { get; init; }

    /// <summary>The size of a small log's first segments, in bytes; a multiple of 4,096. Each step triples it. So with
    /// the default, no step is a whole number of MiB, and recovery can tell a small log from a changed setting.
    /// </summary>
    public int FirstSegmentBytes { get; init; } = 512 * 1024;

    /// <summary>The space that a small log reserves for each unfinished job. One attempt by a worker takes about
    /// 700 bytes. The rest allows for retries, long keys, and a large job that uses part of the reserve.</summary>
    public int ReserveBytesPerJob { get; init; } = 4 * 1024;

    /// <summary>The configured number of slots (segment files): 4 to 65,536. The log allocates more only when
    /// it needs them to recycle a segment or to start; see NodeLog.Space.cs.</summary>
    public int SlotsMax { get; init; } = 48;

    /// <summary>The number of slots kept free: 2 to <see cref="SlotsMax"/> - 2. The reserve may need more.</summary>
    public int FreeSlotsTarget { get; init; } = 2;

    /// <summary>A segment may be recycled once this many bytes follow it, or earlier if slots run out.</summary>
    public long RetainBytes { get; init; } = 256L * 1024 * 1024;

    /// <summary>A segment may be recycled at this age, in milliseconds, or earlier if slots run out.</summary>
    public long RetainMs { get; init; } = 120_000;

    /// <summary>
    /// New work is refused below this many free bytes (<see cref="NodeLog.IsAtReserve"/>). They are preallocated, so
    /// that cancels, claims and outcomes continue on a full disk. At most <see cref="SlotsMax"/> - 2 segments.
    /// </summary>
    public long ReserveBytes { get; init; } = 256L * 1024 * 1024;

    /// <summary>The delay between the last sync and an idle marker, in milliseconds: 0 to 1,000. With the default, a
    /// node that writes every second needs no markers.</summary>
    public long IdleMarkerMs { get; init; } = 1_000;

    /// <summary>The maximum size of a batch. The segment size may limit it further.</summary>
    public int BatchBytesMax { get; init; } = 8 * 1024 * 1024;

    /// <summary>Limits the facts other than entries that one batch rewrites, so that recycling does not delay other
    /// writes. The facts of one group may exceed it.</summary>
    public int RewriteBytesMax { get; init; } = 256 * 1024;

    /// <summary>The delay before a failed slot allocation is retried, in milliseconds.</summary>
    public long PrepareRetryMs { get; init; } = 1_000;

    /// <summary>The maximum number of dead replica ids that are kept. The oldest are dropped first.</summary>
    public int DeadReplicasMax { get; init; } = 4_096;

    /// <summary>How many slots are kept free: <see cref="FreeSlotsTarget"/>, or more for the reserve.</summary>
    public int FreeSlots =>
        (int)Math.Max(FreeSlotsTarget, (ReserveBytes + SegmentBytes - 1) / Math.Max(1, SegmentBytes));

    /// <summary>The bytes of a segment that are available for batches.</summary>
    public int UsableBytes => SegmentBytes - LogFormat.BlockBytes;

    /// <summary>The effective maximum size of a batch, in bytes.</summary>
    public int BatchBytesLimit => Math.Min(BatchBytesMax, UsableBytes);

    /// <summary>The largest payload that a record can carry, in bytes.</summary>
    public int PayloadBytesMax => BatchBytesLimit - LogFormat.BatchOverheadBytes - LogFormat.RecordOverheadBytes;

    /// <summary>Validates the options.</summary>
    /// <exception cref="InvariantViolationException">A value is out of range.</exception>
    public void Check()
    {
        Invariant.Require(SegmentBytes is >= SegmentBytesMin and <= SegmentBytesLimit);
        Invariant.Require(SegmentBytes % 4096 == 0);
        Invariant.Require(FirstSegmentBytes >= SegmentBytesMin && FirstSegmentBytes % 4096 == 0);
        Invariant.Require(SlotsMax is >= 4 and <= 65_536);
        Invariant.Require(FreeSlotsTarget >= 2 && FreeSlotsTarget <= SlotsMax - 2);
        Invariant.Require(ReserveBytes >= 0 && ReserveBytes <= (SlotsMax - 2L) * SegmentBytes);
        Invariant.Require(IdleMarkerMs is >= 0 and <= 1_000);
        Invariant.Require(BatchBytesMax >= 4096);
        Invariant.Require(RewriteBytesMax > 0);
        Invariant.Require(DeadReplicasMax > 0);
    }

    /// <summary>The size of a new log's segments.</summary>
    internal int NewSegmentBytes => GrowsWithLoad ? Math.Min(FirstSegmentBytes, SegmentBytes) : SegmentBytes;

    /// <summary>Returns the size of segments after one step of growth.</summary>
    internal int NextSegmentBytes(int segmentBytes) => (int)Math.Min(3L * segmentBytes, SegmentBytes);

    /// <summary>Returns the smallest size of segments that has this many bytes, or else the full size.</summary>
    internal int SegmentBytesFor(int bytes)
    {
        var found = Math.Min(FirstSegmentBytes, SegmentBytes);
        while (found < bytes && found < SegmentBytes)
        {
            found = NextSegmentBytes(found);
        }

        return found;
    }

    /// <summary>Returns the options of a log that has grown to this size. A small log has no followers to retain
    /// entries for. One segment is still retained, so that fewer live entries are copied.</summary>
    internal LogOptions WithSegmentBytes(int segmentBytes) => segmentBytes == SegmentBytes ? this : this with
    {
        SegmentBytes = segmentBytes,
        ReserveBytes = (long)((Int128)ReserveBytes * segmentBytes / SegmentBytes),
        RetainBytes = Math.Min(RetainBytes, segmentBytes),
    };
}
