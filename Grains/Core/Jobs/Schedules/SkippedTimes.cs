using TimeMachine.Core.Encoding;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Jobs.Schedules;

/// <summary>Why a nominal time got no job. Numbers are stable and append-only.</summary>
public enum SkipReason : byte
{
    /// <summary>It passed while the vnode could not work.</summary>
    Outage = 0,

    /// <summary>It passed while the schedule was paused, or suspended for its paused route.</summary>
    Paused = 1,

    /// <summary>An earlier occurrence was unfinished.</summary>
    Overlap = 2,

    /// <summary>It passed between a backup and its restore, so the old cluster may have run it.</summary>
    Restored = 3,

    RouteDeleted = 4,

    /// <summary>The database or the vnode had reached a limit.</summary>
    Limit = 5,

    /// <summary>It already had a job, such as one from a backfill, or was skipped before a step back.</summary>
    Duplicate = 6,

    /// <summary>It had passed without a job when the timetable was replaced.</summary>
    Updated = 7,
}

/// <summary>Consecutive nominal times that got no job, for the same reason.</summary>
public readonly record struct SkippedTimes(SkipReason Reason, long Count, UnixMs First, UnixMs Last)
{
    internal void Write(ByteWriter writer)
    {
        writer.U8((byte)Reason);
        writer.VarI64(Count);
        writer.VarI64(First.Value);
        writer.VarI64(Last.Value);
    }

    internal static SkippedTimes Read(ref ByteReader reader) => new(
        ReadReason(ref reader), Timetable.ReadMs(ref reader), reader.NominalTime(), reader.NominalTime());

    internal static SkipReason ReadReason(ref ByteReader reader) =>
        (SkipReason)reader.Closed(0, (byte)SkipReason.Updated);
}

/// <summary>The end of a pause or an outage. Jobs that would be due by then count as missed.</summary>
public readonly record struct MissedTimes(UnixMs Until, SkipReason Reason)
{
    internal void Write(ByteWriter writer)
    {
        writer.VarI64(Until.Value);
        writer.U8((byte)Reason);
    }

    internal static MissedTimes Read(ref ByteReader reader) => new(reader.Time(), SkippedTimes.ReadReason(ref reader));
}
