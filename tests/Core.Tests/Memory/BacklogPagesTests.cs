using TimeMachine.Core.Tests.Node;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Memory;

public sealed class BacklogPagesTests
{
    [Fact]
    public void A_vnode_with_newer_jobs_is_not_read_for_each_page_of_the_oldest_one()
    {
        var world = new NodeWorld(new TriggerOptions { BacklogRows = 1, RouteQueueKeep = 1 });
        var node = world.Nodes[0];
        node.Create(NodeWorld.VNode(5), 5, NodeWorld.OnlyOn(1, 5));
        var pause = NodeWorld.Put(request: 1) with { Route = NodeWorld.ARoute() with { IsPaused = true } };
        Assert.True(world.Answer(world.Ask(world.Leader!, pause)).IsOk);
        world.Run(1_000);
        for (var i = 0; i < 40; i++)
        {
            Assert.True(world.Answer(world.Create(node, vnode: i < 20 ? 0 : 5, $"j{i}", delayMs: 10)).IsOk);
        }

        world.RunUntil(() => node.Core.Trigger.PendingCount == 0);
        world.Ask(world.Leader!, NodeWorld.Put(request: 2));
        var mostCount = 0;
        world.RunUntil(() =>
        {
            mostCount = Math.Max(mostCount, node.Core.Trigger.PendingCount);
            return node.Sends.Count >= 4;
        });

        Assert.InRange(mostCount, 1, 3);
    }
}
