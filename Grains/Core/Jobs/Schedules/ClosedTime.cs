using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Schedules;

/// <summary>The part of a schedule's wait for a success during which its route is closed. This time does not count
/// towards the deadline of the alert. The default value means that the route is always open.</summary>
/// <remarks>Replicas cannot read a route's hours, so the leader reports one period at a time. If a route is open from
/// 09:00 to 17:00, and the wait begins at 16:00, the leader reports 17:00 as both <see cref="From"/> and
/// <see cref="Until"/>. At 17:00, it reports 17:00 and 09:00. At 09:00, it adds those 16 hours to <see cref="PastMs"/>.
/// Format: docs/formats/schedule.md.</remarks>
/// <param name="PastMs">How long the route was closed during the wait before <paramref name="From"/>, in ms.</param>
/// <param name="From">When the route closes, or has closed; 0 if it has no hours.</param>
/// <param name="Until">When the leader must report again. Without hours, when it noticed their removal.</param>
public readonly record struct ClosedTime(long PastMs, UnixMs From, UnixMs Until)
{
    internal bool HasHours => From != default;

    /// <summary>Returns the part of this report that applies to a new wait.</summary>
    /// <param name="waitStart">When the new wait begins.</param>
    /// <param name="reportedAt">The report says nothing about the time before this one.</param>
    internal ClosedTime ForWait(UnixMs waitStart, UnixMs reportedAt)
    {
        if (!HasHours)
        {
            return default;
        }

        // An empty period makes the leader report the hours when the wait begins.
        var isCovered = reportedAt <= waitStart && waitStart < Until;
        return isCovered
            ? new ClosedTime(PastMs: 0, UnixMs.Max(From, waitStart), Until)
            : new ClosedTime(PastMs: 0, waitStart, waitStart);
    }

    internal void Write(ByteWriter writer)
    {
        writer.VarI64(PastMs);
        writer.VarI64(From.Value);
        writer.VarI64(Until.Value);
    }

    /// <summary>The default is never written, so it is malformed.</summary>
    internal static ClosedTime Read(ref ByteReader reader)
    {
        var closed = new ClosedTime(reader.VarI64(), reader.Time(), reader.Time());
        if (closed.PastMs is < 0 or > JobRow.TimeMsMax || closed.From.Value < 0 || closed.From > closed.Until
            || closed.Until.Value is <= 0 or > JobRow.TimeMsMax)
        {
            reader.Fail();
        }

        return closed;
    }
}
