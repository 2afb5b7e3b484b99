using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Node;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>Updates that race with the leader's steps, and suspended schedules. The time begins at 08:00.</summary>
public sealed partial class ScheduleSwitchTests
{
    private const int HourMs = 3_600_000;
    private static readonly JobKey Key = AVnode.Key("s");
    private readonly AVnode _vnode = new();
    private readonly SchedulePlanner _planner = new(UtcOnly.Instance);
    private long _ms;

    private ScheduleRow Row => _vnode.Machine.GetSchedule(Key)!.Row;

    [Fact]
    public void A_time_that_gets_its_job_while_the_update_is_in_the_log_is_not_also_skipped()
    {
        var update = UpdateAfterThreeTimes();

        _vnode.Apply(_planner.Plan(Key, Row, _vnode.Now));
        _vnode.Apply(update);

        Assert.Equal(1, Row.CreatedCount);
        Assert.Equal(new(SkipReason.Updated, 2, _vnode.Now - HourMs, _vnode.Now), Assert.Single(Row.Skips));
    }

    [Fact]
    public void An_update_that_was_compared_with_another_timetable_must_be_repeated()
    {
        var update = UpdateAfterThreeTimes();

        _vnode.Apply(PutOf("15 * * * *"));

        Assert.Equal(ErrorCode.ProposalLost, _vnode.Apply(update).Code);
    }

    [Fact]
    public void An_entry_of_an_older_level_keeps_its_effect()
    {
        _vnode.Apply(UpdateAfterThreeTimes() with { Switch = null });

        Assert.Equal((Row.CreatedAt, 0), (Row.Cursor.Since, Row.SkippedCount));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Held_schedules_need_no_timer_and_all_go_on_after_the_resume(bool restarts)
    {
        var (routes, route) = (new RouteTable(), new Route { Key = AVnode.Route, WebhookUrl = "" });
        routes.Put(route with { Revision = new(1), IsPaused = true });
        var keys = Enumerable.Range(0, 100).Select(i => AVnode.Key($"s{i}")).ToList();
        keys.ForEach(key => _vnode.Apply(PutOf("@hourly") with { Key = key }));
        var rounds = new ScheduleRounds(_vnode.Machine, _planner, routes);
        _vnode.Now += HourMs;
        Run(rounds, lostCount: 0);
        Assert.True(rounds.TrySleep());

        routes.Put(route with { Revision = new(2) });
        if (restarts)
        {
            _vnode.Restart();
            rounds = new ScheduleRounds(_vnode.Machine, _planner, routes);
        }

        Run(rounds, lostCount: 5);

        Assert.All(keys, key => Assert.Equal(1, _vnode.Machine.GetSchedule(key)!.Row.CreatedCount));
    }

    [Theory]
    [InlineData("paused")]
    [InlineData("replaced")]
    public void A_route_table_from_before_a_restart_neither_holds_nor_skips_a_time(string oldState)
    {
        var routes = new RouteTable();
        var route = new Route { Key = AVnode.Route, WebhookUrl = "", Revision = new(2) };
        routes.Put(oldState == "paused" ? route with { IsPaused = true } : route with { Created = new(2) });
        _vnode.Apply(PutOf("@hourly"));
        var rounds = new ScheduleRounds(_vnode.Machine, _planner, routes) { AreRoutesUnproven = true };
        _vnode.Now += HourMs;

        Run(rounds, lostCount: 0);
        Assert.Equal((false, 0), (Row.IsSuspended, Row.HandledCount));

        routes.Put(route with { Revision = new(3) });
        rounds.AreRoutesUnproven = false;
        Run(rounds, lostCount: 0);
        Assert.Equal((1, 0), (Row.CreatedCount, Row.SkippedCount));
    }

    private void Run(ScheduleRounds rounds, int lostCount)
    {
        for (var round = 0; round < 40; round++)
        {
            var now = new MonoMs(_ms += 100);
            foreach (var (command, _) in rounds.Plan(now, _vnode.Now))
            {
                rounds.OnAnswer(lostCount-- > 0 ? ErrorCode.ProposalLost : _vnode.Apply(command).Code, now);
            }
        }
    }

    private PutSchedule UpdateAfterThreeTimes()
    {
        _vnode.Apply(PutOf("0 * * * *"));
        _vnode.Now += 3 * HourMs;
        var put = PutOf("30 * * * *");
        return put with { Switch = TimetableSwitch.Of(Key, Row, put.Definition.Timetable, UtcOnly.Instance, put.Time) };
    }

    private PutSchedule PutOf(string cron) => new()
    {
        Key = Key,
        Time = _vnode.Now,
        RouteRevision = new(1),
        Definition = new ScheduleDefinition
        {
            Timetable = new Timetable { Cron = cron },
            Content = new JobContent { Route = AVnode.Route },
            Missed = MissedPolicy.All,
            MissedWindowMs = 24 * HourMs,
            PausesWithRoute = true,
        },
    };
}
