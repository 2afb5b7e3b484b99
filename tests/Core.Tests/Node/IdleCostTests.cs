using TimeMachine.Core.Calls;
using TimeMachine.Core.Permits;

namespace TimeMachine.Core.Tests.Node;

/// <summary>Counts the milliseconds in which nodes run if they sleep until their next message or deadline.</summary>
public sealed class IdleCostTests
{
    private const int Seconds = 6;

    [Fact]
    public void Idle_nodes_wake_together_even_after_their_timers_were_shifted()
    {
        var world = new NodeWorld();
        world.AddReplicated(vnode: 2);
        world.Run(5_000);
        foreach (var paused in world.Nodes)
        {
            world.IsAwake = node => node != paused;
            world.Run(67);
            paused.Core.Gate.AskSoon();
        }

        var wakeTimes = RecordWakeTimes(world);
        world.Run(1_000);
        wakeTimes.Clear();

        world.Run(Seconds * 1_000);

        var sleepsOfAll = wakeTimes.Zip(wakeTimes.Skip(1)).Count(pair => pair.Second - pair.First > 1);
        Assert.InRange(sleepsOfAll / Seconds, 19, 24);
        Assert.InRange(wakeTimes.Count / Seconds / world.Nodes.Count, 20, 62);
    }

    [Fact]
    public void Nodes_whose_clocks_differ_renew_their_permits_as_often_as_others()
    {
        var world = new NodeWorld();
        world.Nodes[0].WallErrorMs = 37;
        world.Nodes[1].WallErrorMs = -11;
        world.Run(5_000);
        var before = world.Nodes.ConvertAll(node => node.Core.Gate.LastRequest);

        world.Run(20 * PermitTiming.RequestEveryMs);

        Assert.Equal([20, 20, 20], world.Nodes.Zip(before, (node, first) => node.Core.Gate.LastRequest - first));
    }

    [Fact]
    public void An_idle_node_without_peers_sends_nothing_and_wakes_about_once_a_second()
    {
        var node = new TestNode(1, NodeWorld.Options);
        node.Create(GroupId.System, replica: 1, NodeWorld.OnlyOn(1, 1));
        node.Create(NodeWorld.VNode(0), replica: 2, NodeWorld.OnlyOn(1, 2));
        var idleFrom = new MonoMs(5_000);
        var wakeCount = 0;
        var isAdmitted = false;

        for (var now = new MonoMs(1); now < idleFrom + (Seconds * 1_000); now = node.Core.NextDeadline(now))
        {
            wakeCount += now >= idleFrom ? 1 : 0;
            if (!isAdmitted && node.Leads(GroupId.System))
            {
                isAdmitted = true;
                node.Core.Call(1, GroupId.System, new SystemCall(NodeWorld.Admission(node.Id)), now, node.Output);
            }

            do
            {
                Assert.Empty(node.Turn(now));
            }
            while (node.Core.HasWork(now));

            Assert.True(now < idleFrom || node.Core.Gate.IsConfirmed(node.Core.NextDeadline(now)));
        }

        Assert.True(node.Leads(NodeWorld.VNode(0)));
        Assert.InRange(wakeCount / Seconds, 1, 2);
    }

    /// <summary>Lets the nodes sleep from now on. The list gets an item whenever one of them wakes.</summary>
    private static List<MonoMs> RecordWakeTimes(NodeWorld world)
    {
        var wakeTimes = new List<MonoMs>();
        var receivers = new HashSet<NodeId>();
        world.IsLost = message =>
        {
            receivers.Add(message.To);
            return false;
        };
        world.IsAwake = node =>
        {
            var isAwake = receivers.Remove(node.Id) || node.Core.NextDeadline(world.Now) <= world.Now;
            if (isAwake)
            {
                wakeTimes.Add(world.Now);
            }

            return isAwake;
        };
        return wakeTimes;
    }
}
