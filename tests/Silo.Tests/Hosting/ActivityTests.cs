using System.Text.Json.Nodes;

namespace TimeMachine.Silo.Tests.Hosting;

public sealed class ActivityTests
{
    [Fact]
    public async Task The_activity_is_incomplete_after_a_restart()
    {
        using var place = new NodePlace();
        await using (var node = new RunningNode(place))
        {
            await node.WaitUntilReadyAsync();
            await node.Probe.WaitForAsync("/activity/shop", static () => false, "\"complete\":true");
        }

        await using var restarted = new RunningNode(place);
        await restarted.WaitUntilReadyAsync();
        await restarted.Probe.WaitForAsync("/activity/shop", static () => false);

        Assert.False((bool)JsonNode.Parse((await restarted.Probe.GetAsync("/activity/shop")).Text)!["complete"]!);
    }
}
