using System.ComponentModel.DataAnnotations;
using TimeMachine.Core.Log;

namespace TimeMachine.Storage.RaftLog;

/// <summary>Settings of a node's log.</summary>
public sealed class NodeLogSettings : IValidatableObject
{
    /// <summary>The size of a segment file in MiB: 1 to 1,023. Fixed once the data directory exists.</summary>
    [Range(1, 1_023)]
    public int SegmentMib { get; set; } = 64;

    /// <summary>The number of segment files: 8 to 65,536. If all are in use, the node refuses new work until a
    /// checkpoint has freed a segment. It adds files only to finish work that the cluster has accepted.</summary>
    [Range(8, 65_536)]
    public int SegmentsMax { get; set; } = 48;

    /// <summary>The disk space to preallocate, in MiB, so that cancels, claims and outcomes continue when the disk is
    /// full: 1 to 65,536, at most half of all segments. When less than this is free, the node refuses new
    /// jobs.</summary>
    [Range(1, 65_536)]
    public int ReserveMib { get; set; } = 256;

    /// <summary>The amount of log kept for followers that were unreachable, in MiB: 0 to 1,048,576. A follower that
    /// needs more receives snapshots of its replicas.</summary>
    [Range(0, 1_048_576)]
    public int RetainMib { get; set; } = 256;

    /// <summary>A segment of this age may be reused even if less than <see cref="RetainMib"/> follows it, in seconds: 1
    /// to 86,400.</summary>
    [Range(1, 86_400)]
    public int RetainSeconds { get; set; } = 120;

    /// <summary>The maximum size of one write in MiB: 1 to 64. Larger writes need fewer syncs under load.</summary>
    [Range(1, 64)]
    public int BatchMib { get; set; } = 8;

    /// <summary>The delay before a failed segment allocation is retried, in milliseconds: 10 to 60,000.</summary>
    [Range(10, 60_000)]
    public int AllocateRetryMs { get; set; } = 1_000;

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        var allMib = (long)SegmentMib * SegmentsMax;
        if (ReserveMib > allMib / 2)
        {
            yield return new ValidationResult(
                $"{nameof(ReserveMib)} ({ReserveMib}) must be at most half of {nameof(SegmentMib)} x "
                + $"{nameof(SegmentsMax)} ({allMib} MiB).",
                [nameof(ReserveMib)]);
        }

        if (RetainMib + (long)ReserveMib > allMib - (2L * SegmentMib))
        {
            yield return new ValidationResult(
                $"{nameof(RetainMib)} ({RetainMib}) and {nameof(ReserveMib)} ({ReserveMib}) must leave two segments "
                + $"free of {nameof(SegmentMib)} x {nameof(SegmentsMax)} ({allMib} MiB).",
                [nameof(RetainMib), nameof(ReserveMib)]);
        }
    }

    /// <summary>Converts the settings to the core's options. <paramref name="logId"/> is the log's random id.</summary>
    public LogOptions ToOptions(ulong logId) => new()
    {
        LogId = logId,
        SegmentBytes = SegmentMib << 20,
        SlotsMax = SegmentsMax,
        RetainBytes = (long)RetainMib << 20,
        RetainMs = RetainSeconds * 1_000L,
        ReserveBytes = (long)ReserveMib << 20,
        BatchBytesMax = BatchMib << 20,
        PrepareRetryMs = AllocateRetryMs,
    };
}
