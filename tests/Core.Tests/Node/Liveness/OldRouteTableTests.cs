using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Tests.Node;

/// <summary>A vnode's leader has an old route table, as after a restart. No final answer may rest on it.</summary>
public sealed class OldRouteTableTests
{
    private readonly NodeWorld _world = new();
    private readonly Route _route;
    private readonly int _vnode;
    private ulong _token = 1_000_000;

    public OldRouteTableTests()
    {
        _vnode = _world.Nodes.FindIndex(node => node != _world.Leader);
        _world.RunUntil(() => Behind.Core.Engine.Level == FeatureLevel.Newest);
        Change(NodeWorld.Put(1));
        _world.RunUntil(() => Behind.Core.Routes.TryGet(NodeWorld.Mail, out _));
        Assert.True(Behind.Core.Routes.TryGet(NodeWorld.Mail, out _route));
    }

    private TestNode Behind => _world.Nodes[_vnode];

    [Fact]
    public void A_create_waits_for_a_route_that_was_deleted_and_exists_again()
    {
        StopRoutes();
        Change(NodeWorld.Delete(2));
        Change(NodeWorld.Put(3));

        var create = _world.Create(Behind, _vnode, "a");
        _world.Run(50);
        _world.IsLost = _ => false;

        Assert.Equal(ErrorCode.None, _world.Answer(create).Code);
    }

    [Fact]
    public void A_create_that_follows_a_fence_in_the_log_is_left_to_the_router_to_repeat()
    {
        var log = Behind.Core.Engine.Find(NodeWorld.VNode(_vnode))!;
        var beforeFence = log.CommitIndex;
        StopRoutes();
        Behind.IsApplyHeld = true;
        _world.Ask(_world.Leader!, NodeWorld.Delete(2));
        _world.RunUntil(() => log.CommitIndex > beforeFence);

        var create = _world.Create(Behind, _vnode, "a");
        Behind.IsApplyHeld = false;

        Assert.Equal(ErrorCode.ProposalLost, _world.Answer(create).Code);
    }

    [Fact]
    public void A_schedule_is_restored_only_with_a_table_that_has_its_restored_route()
    {
        var row = Assert.IsType<ScheduleView>(Call(LimitedWorld.Schedule("old")).Body).EncodeRow();
        var restore = LimitedWorld.Change("new", new RestoreSchedule { Row = row });
        RestoreUnseen(_route with { Created = new CommandNumber(1L << 30) });

        Assert.Equal(ErrorCode.Overloaded, Call(restore).Code);

        CatchUp();
        Assert.Equal(ErrorCode.None, Call(restore).Code);
        Assert.Equal(ErrorCode.None, Call(LimitedWorld.Change("new", new RunSchedule())).Code);
    }

    [Fact]
    public void A_run_of_a_schedule_is_not_refused_for_a_route_that_was_restored()
    {
        var run = LimitedWorld.Change("old", new RunSchedule());
        Assert.True(Call(LimitedWorld.Schedule("old")).IsOk);
        RestoreUnseen(_route);

        Assert.Equal(ErrorCode.Overloaded, Call(run).Code);

        CatchUp();
        Assert.Equal(ErrorCode.None, Call(run).Code);
    }

    [Fact]
    public void Jobs_are_restored_only_with_a_confirmed_table()
    {
        var restore = LimitedWorld.Restore("job", count: 3, JobState.Scheduled);
        RestoreUnseen(_route);

        Assert.Equal(ErrorCode.Overloaded, Call(restore).Code);

        CatchUp();
        Assert.Equal(3, Call(restore).RestoredCount);
    }

    private void RestoreUnseen(Route route)
    {
        Change(NodeWorld.Delete(2, isForced: true));
        _world.RunUntil(() => !Behind.Core.Routes.TryGet(NodeWorld.Mail, out _));
        StopRoutes();
        Change(new RestoreRoute { Route = route, NumbersFrom = new LogIndex(1L << 28) });
    }

    private void StopRoutes() => _world.IsLost = message => message.IsBatch && message.To == Behind.Id;

    private void CatchUp()
    {
        _world.IsLost = _ => false;
        _world.RunUntil(() => Behind.Core.Gate.IsConfirmed(_world.Now));
    }

    private void Change(SystemCommand command) =>
        Assert.Equal(ErrorCode.None, _world.Answer(_world.Ask(_world.Leader!, command)).Code);

    private JobAnswer Call(GroupCall call)
    {
        Behind.Core.Call(++_token, NodeWorld.VNode(_vnode), call, _world.Now, Behind.Output);
        return _world.Answer(_token);
    }
}
