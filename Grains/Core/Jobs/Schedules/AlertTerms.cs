using TimeMachine.Core.Encoding;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Jobs.Schedules;

/// <summary>When and where a schedule reports that it has not succeeded.</summary>
/// <param name="Route">The route of the alert, in the schedule's database.</param>
/// <param name="AfterMs">How long after a job's due time a success is still in time, in ms; at least 1.</param>
public sealed record AlertTerms(RouteKey Route, long AfterMs)
{
    /// <summary>Whether the route also gets a job when the schedule is no longer overdue. The definition stores it.
    /// </summary>
    public bool OnRecovery { get; init; }

    internal void Write(ByteWriter writer)
    {
        writer.Bytes(Route.Bytes);
        writer.VarI64(AfterMs);
    }

    internal static AlertTerms Read(ref ByteReader reader, bool onRecovery)
    {
        var terms = new AlertTerms(reader.Route(), Timetable.ReadMs(ref reader)) { OnRecovery = onRecovery };
        if (terms.AfterMs == 0)
        {
            reader.Fail();
        }

        return terms;
    }
}
