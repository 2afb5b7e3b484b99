using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Workload;

/// <summary>Draws the definitions of schedules. A run lasts from 00:00 to 00:10 UTC.</summary>
/// <param name="draws">The stream of all fields but the alert.</param>
/// <param name="alerts">The stream of alerts; null for a run without them.</param>
public sealed class ScheduleDraws(Draws draws, Draws? alerts)
{
    private const long NearEndMsMax = 16_000;
    private static readonly string[] Routes =
        ["good", "good", "flaky", "slow", "hanging", "failing", "once", "passing"];
    private static readonly string[] AlertRoutes = ["good", "good", "failing", "passing"];
    private static readonly string[] Zones = [UtcOnly.Id, SimZones.East, SimZones.East, SimZones.West];

    /// <summary>Draws a definition. If there is an old one, the new one often keeps its timetable or a part of it.
    /// </summary>
    public ScheduleDefinition Next(ScheduleDefinition? old, UnixMs now)
    {
        var next = Draw(old, now) with { Alert = NextAlert() };
        next = next with { ReplacesRetries = next.MissedWindowMs % 3 == 0 };

        // Only jitter can take a job beyond a near end.
        return next.Timetable.End - now is > 0 and <= NearEndMsMax ? next with { JitterMs = NearEndMsMax } : next;
    }

    private ScheduleDefinition Draw(ScheduleDefinition? old, UnixMs now) => new()
    {
        Timetable = (old?.Timetable, draws.Below(7)) switch
        {
            ({ } same, 0 or 1) => same,
            ({ } similar, 2) => similar with { End = new UnixMs(SimClock.EpochMs + draws.Between(500_000, 9_000_000)) },
            ({ } similar, 3) => similar with { End = now + draws.Between(4_000, NearEndMsMax) },
            ({ } similar, 4) => similar with { Zone = similar.Zone == SimZones.West ? SimZones.East : SimZones.West },
            _ => NextTimetable(now),
        },
        Content = new JobContent
        {
            Route = RouteKey.Of(JobPlan.Database, draws.Pick(Routes)),
            Meta = BitConverter.GetBytes(draws.Next()),
            ExpireAfterMs = draws.Chance(1, 8) ? 5_000 : 0,
            Tags = draws.Chance(1, 8) ? QueryDraws.TagsOf(draws.Next()) : default,
        },
        Missed = (MissedPolicy)draws.Below(3),
        MissedWindowMs = draws.Between(10_000, 90_000),
        Overlap = (OverlapPolicy)draws.Below(3),
        JitterMs = draws.Chance(1, 3) ? draws.Between(1, 12_000) : 0,
        KeepLast = (int)draws.Between(1, 4),
        PausesWithRoute = draws.Chance(1, 3),
    };

    /// <summary>Some deadlines come before the next time, and some after several.</summary>
    private AlertTerms? NextAlert()
    {
        if (alerts is null || alerts.Chance(1, 8))
        {
            return null;
        }

        var route = RouteKey.Of(JobPlan.Database, alerts.Pick(AlertRoutes));
        var afterMs = alerts.Between(1_000, alerts.Chance(1, 2) ? 3_000 : 20_000);
        return new AlertTerms(route, afterMs) { OnRecovery = afterMs % 2 == 0 };
    }

    private Timetable NextTimetable(UnixMs now)
    {
        var common = new Timetable { Zone = draws.Pick(Zones), Count = draws.Chance(1, 6) ? draws.Between(2, 30) : 0 };
        var dates = Enumerable.Range(0, 40).Select(_ => SimClock.EpochMs + (1_000 * draws.Below(600))).Distinct();
        return draws.Below(7) switch
        {
            0 or 1 => common with { Cron = $"*/{draws.Between(4, 20)} * * * * *" },
            2 => common with { Cron = "5,15,25,40,55 0,1,2,3,4,5,6,7,8,9 0 * * *" },
            3 => common with { EveryMs = draws.Between(2_500, 20_000) },
            4 => common with { Cron = "0/6 * 0 ? * 5 2026", Dialect = CronDialect.Quartz },
            5 => common with { Calendar = NextCalendar(now) },
            _ => common with { Dates = [.. dates.Order().Select(static ms => new LocalMs(ms))] },
        };
    }

    /// <summary>Draws an interval whose second time is soon. A run is too short for a third.</summary>
    private CalendarInterval NextCalendar(UnixMs now)
    {
        var (count, unit) = ((int)draws.Between(1, 5), (CalendarUnit)(1 + draws.Below(4)));
        var soon = new LocalMs(((now.Value / 1_000) + draws.Between(1, 25)) * 1_000).ToDateTime();
        var anchor = unit <= CalendarUnit.Weeks
            ? soon.AddDays(-count * (unit == CalendarUnit.Weeks ? 7 : 1))
            : soon.AddMonths(-count * (unit == CalendarUnit.Years ? 12 : 1));
        return new CalendarInterval(count, unit, LocalMs.Of(anchor));
    }
}
