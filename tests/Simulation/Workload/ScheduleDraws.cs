using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Workload;

/// <summary>Draws the definitions of schedules. A run lasts from 00:00 to 00:10 UTC.</summary>
public sealed class ScheduleDraws(Draws draws)
{
    private static readonly string[] Routes =
        ["good", "good", "flaky", "slow", "hanging", "failing", "once", "passing"];
    private static readonly string[] Zones = [UtcOnly.Id, SimZones.East, SimZones.East, SimZones.West];

    /// <summary>Draws a definition. If there is an old one, the new one often keeps its timetable or a part of it.
    /// </summary>
    public ScheduleDefinition Next(ScheduleDefinition? old) => new()
    {
        Timetable = (old?.Timetable, draws.Below(4)) switch
        {
            ({ } same, 0 or 1) => same,
            ({ } similar, 2) => similar with { End = new UnixMs(SimClock.EpochMs + draws.Between(500_000, 9_000_000)) },
            _ => NextTimetable(),
        },
        Content = new JobContent
        {
            Route = RouteKey.Of(JobPlan.Database, draws.Pick(Routes)),
            Meta = BitConverter.GetBytes(draws.Next()),
            ExpireAfterMs = draws.Chance(1, 8) ? 5_000 : 0,
        },
        Missed = (MissedPolicy)draws.Below(3),
        MissedWindowMs = draws.Between(10_000, 90_000),
        Overlap = (OverlapPolicy)draws.Below(3),
        JitterMs = draws.Chance(1, 3) ? draws.Between(1, 12_000) : 0,
        KeepLast = (int)draws.Between(1, 4),
    };

    private Timetable NextTimetable()
    {
        var common = new Timetable { Zone = draws.Pick(Zones), Count = draws.Chance(1, 6) ? draws.Between(2, 30) : 0 };
        var dates = Enumerable.Range(0, 40).Select(_ => SimClock.EpochMs + (1_000 * draws.Below(600))).Distinct();
        return draws.Below(5) switch
        {
            0 or 1 => common with { Cron = $"*/{draws.Between(4, 20)} * * * * *" },
            2 => common with { Cron = "5,15,25,40,55 0,1,2,3,4,5,6,7,8,9 0 * * *" },
            3 => common with { EveryMs = draws.Between(2_500, 20_000) },
            _ => common with { Dates = [.. dates.Order().Select(static ms => new LocalMs(ms))] },
        };
    }
}
