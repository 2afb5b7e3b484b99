using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Node;
using TimeMachine.Core.Tests.Loop;

namespace TimeMachine.Core.Tests.Jobs;

/// <content>The leader's passes through all schedules, after a route was deleted.</content>
public sealed partial class ScheduleSwitchTests
{
    private static readonly JobKey CutOffKey = AVnode.Key("cut-off");

    [Theory]
    [InlineData("key created", false)]
    [InlineData("route changed", false)]
    [InlineData("other schedule deleted", false)]
    [InlineData("route deleted", true)]
    [InlineData("cut-off schedule deleted", true)]
    public void Only_a_change_that_can_alter_the_cut_off_schedules_begins_a_pass(string change, bool begins)
    {
        var routes = CutOffOneOfTwo();
        var rounds = new ScheduleRounds(_vnode.Machine, _planner, routes);
        Run(rounds, lostCount: 0);
        Assert.Equal(1, rounds.CutOff.Count);

        Action apply = change switch
        {
            "key created" => () => routes.Advance(new(3)),
            "route changed" => () => routes.Put(routes.List()[0] with { Revision = new(3) }),
            "route deleted" => () => routes.Remove(AVnode.Route, new(3)),
            "other schedule deleted" => () => _vnode.Apply(new DeleteSchedule { Key = Key, Time = _vnode.Now }),
            _ => () => _vnode.Apply(new DeleteSchedule { Key = CutOffKey, Time = _vnode.Now }),
        };
        apply();

        // The deleted row also needs a round, so the time is set back to before any wake.
        var now = new MonoMs(_ms);
        Assert.Equal(begins, rounds.NextRound(now, _vnode.Now - HourMs) <= now);
    }

    [Fact]
    public void A_cold_page_of_a_pass_does_not_delay_a_schedule_that_is_due()
    {
        var routes = CutOffOneOfTwo();
        _vnode.Machine.WriteCheckpoint();
        var rows = new UncachedRows(_vnode.Store) { IsWarm = static key => key is not [RowSpace.Schedules] };
        var machine = JobStateMachine.Load(rows, _vnode.Options);
        var rounds = new ScheduleRounds(machine, _planner, routes);

        rounds.Rows.Begin(machine.Probe);
        var planned = rounds.Plan(new MonoMs(100), _vnode.Now + HourMs);

        Assert.Contains(Key, planned.Select(static step => step.Command.Key));
        Assert.Null(rounds.Rows.End(machine.Probe, default));
        Assert.Equal(0, rounds.CutOff.Count);
    }

    private RouteTable CutOffOneOfTwo()
    {
        var routes = new RouteTable();
        routes.Put(new Route { Key = AVnode.Route, WebhookUrl = "", Revision = new(1) });
        var yearly = PutOf("@yearly");
        var content = yearly.Definition.Content with { Route = AVnode.OtherRoute };
        _vnode.Apply(PutOf("@hourly"));
        _vnode.Apply(yearly with { Key = CutOffKey, Definition = yearly.Definition with { Content = content } });
        _vnode.Apply(new FenceRoute { Route = AVnode.OtherRoute, RouteRevision = new(1), Time = _vnode.Now });
        routes.Remove(AVnode.OtherRoute, new(2));
        return routes;
    }
}
