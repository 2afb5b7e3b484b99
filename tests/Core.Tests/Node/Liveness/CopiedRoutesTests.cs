using TimeMachine.Core.Catalog;

namespace TimeMachine.Core.Tests.Node;

/// <summary>A node misses the change of a route, and receives it in a snapshot of the system group.</summary>
public sealed class CopiedRoutesTests
{
    [Fact]
    public void The_jobs_of_a_route_that_the_copy_closes_are_not_late()
    {
        var world = new PullWorld().World;
        var vnode = world.Nodes.FindIndex(node => node != world.Leader);
        var behind = world.Nodes[vnode];
        Assert.True(world.Answer(world.Create(behind, vnode, "1", delayMs: 0)).IsOk);
        behind.Core.Remove(GroupId.System, world.Now, behind.Output);
        CloseRoute(world);
        Assert.NotEmpty(behind.Core.Trigger.FindLate().ByRoute);

        world.Leader!.Core.Find(GroupId.System)!.WriteCheckpoint();
        var members = NodeWorld.OnlyOn(behind.Id.Value, replica: 9);
        behind.Create(GroupId.System, replica: 9, members, world.Leader.Rows[GroupId.System]);

        Assert.Empty(behind.Core.Trigger.FindLate().ByRoute);
    }

    private static void CloseRoute(NodeWorld world)
    {
        Assert.True(world.Leader!.Core.Routes.TryGet(NodeWorld.Mail, out var route));
        var hours = new WeeklyHours { Ranges = [new(Days: 0x7F, FromMinute: 600, ToMinute: 660)] };
        var put = NodeWorld.Put(2) with { Route = route with { Hours = hours } };
        Assert.True(world.Answer(world.Ask(world.Leader, put)).IsOk);
    }
}
