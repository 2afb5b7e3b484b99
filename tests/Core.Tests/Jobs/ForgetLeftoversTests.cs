using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Core.Tests.Jobs;

public sealed class ForgetLeftoversTests
{
    private readonly AVnode _vnode = new();

    public static ForgetLeftovers Sample => new() { Operations = [new(1), new(2)], RouteFloor = new(3) };

    [Fact]
    public void The_command_is_pinned()
    {
        var writer = new ByteWriter();

        Sample.Write(writer);

        Assert.Equal("2A0000" + "020204" + "06", Convert.ToHexString(writer.Written));
    }

    [Fact]
    public void A_finished_operation_is_forgotten_and_a_running_one_stays()
    {
        var stopped = Put(id: 1, isStop: true);
        var running = Put(id: 2, isStop: false);

        _vnode.Apply(new ForgetLeftovers { Time = _vnode.Now, Operations = [stopped, running, stopped] });
        _vnode.Restart();

        Assert.Equal(running, Assert.Single(_vnode.Machine.AllOperations).Start);
    }

    [Fact]
    public void A_forgotten_fence_still_refuses_jobs_of_an_older_route_table()
    {
        var fences = _vnode.Machine.Fences;
        _vnode.Apply(new FenceRoute { Time = _vnode.Now, Route = AVnode.Route, RouteRevision = new(5) });
        _vnode.Apply(new FenceRoute { Time = _vnode.Now, Route = AVnode.OtherRoute, RouteRevision = new(9) });

        _vnode.Apply(new ForgetLeftovers { Time = _vnode.Now, RouteFloor = fences.FloorAbove(new(9)) });

        Assert.Equal(1, fences.Count);
        Assert.Equal(ErrorCode.ProposalLost, fences.Check(AVnode.Route, new(5))?.Code);
        Assert.Null(fences.Check(AVnode.Route, new(6)));
    }

    [Fact]
    public void A_fence_that_has_arrived_below_the_floor_is_forgotten_too()
    {
        var fences = _vnode.Machine.Fences;
        _vnode.Apply(
            new FenceRoute { Time = _vnode.Now, Route = AVnode.Route, RouteRevision = new(5), RouteFloor = new(9) });

        _vnode.Apply(new ForgetLeftovers { Time = _vnode.Now, RouteFloor = fences.FloorAbove(new(9)) });

        Assert.Equal(0, fences.Count);
    }

    private CommandNumber Put(int id, bool isStop)
    {
        var filter = new JobFilter { Database = "shop" };
        var spec = new OperationSpec { Id = (UInt128)id, Action = BulkAction.Delete, Filter = filter };
        _vnode.Apply(new PutOperation { Time = _vnode.Now, Spec = spec, IsStop = isStop });
        return _vnode.Last;
    }
}
