using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Schedules;

/// <summary>The time that does not count towards an alert, because the schedule's route is closed. Only the leader can
/// read a route's hours, so it reports them one period at a time. The default means that all time counts.</summary>
/// <param name="PastMs">The closed time of the wait before <paramref name="From"/>, in ms.</param>
/// <param name="From">The route is open until this time, and then closed. 0 if it has no hours.</param>
/// <param name="Until">The end of the known period, or when the removal of the route's hours was noticed.</param>
/// <remarks>Format: docs/formats/schedule.md.</remarks>
public readonly record struct ClosedTime(long PastMs, UnixMs From, UnixMs Until)
{
    internal bool HasHours => From != default;

    /// <summary>Returns the closed time for a new wait.</summary>
    /// <param name="since">The start of the wait.</param>
    /// <param name="now">The time from which this value describes the route.</param>
    internal ClosedTime ForWait(UnixMs since, UnixMs now) => this switch
    {
        { HasHours: false } => default,
        _ when since < now || since >= Until => new ClosedTime(0, since, since),
        _ => new ClosedTime(0, From > since ? From : since, Until),
    };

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
