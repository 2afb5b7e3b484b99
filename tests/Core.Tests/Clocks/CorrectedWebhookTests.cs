using TimeMachine.Core.Tests.Node;
using TimeMachine.Core.Triggering;
using static TimeMachine.Core.Tests.Clocks.CorrectionSteps;

namespace TimeMachine.Core.Tests.Clocks;

public sealed class CorrectedWebhookTests
{
    private const int VNode = 3;
    private static readonly GroupId Group = NodeWorld.VNode(VNode);
    private readonly NodeWorld _world = new LimitedWorld().World;

    [Fact]
    public void A_retry_that_a_lost_leader_has_claimed_under_the_wrong_clock_is_repeated_after_the_correction()
    {
        var first = _world.AddReplicated(VNode);
        _world.Run(1_500);
        Assert.True(_world.Answer(_world.Create(first, VNode, "1", delayMs: 60_000)).IsOk);
        _world.Nodes.ForEach(static node => node.WallErrorMs = YearMs);
        _world.RunUntil(() => _world.Nodes.Exists(static node => node.Sends.Count > 0));
        var old = _world.Nodes.Single(static node => node.Sends.Count > 0);
        var others = _world.Nodes.FindAll(node => node != old);
        old.Core.Trigger.OnAttemptEnded(Group, old.Sends[0].Claim, AttemptResult.NotConnected(1), _world.Now);
        _world.RunUntil(() => old.Sends.Count == 2);

        _world.IsLost = message => message.From == old.Id || message.To == old.Id;
        _world.Nodes.ForEach(static node => node.WallErrorMs = 60_000);

        _world.RunUntil(() => others.Exists(static node => node.Sends.Count > 0));
    }
}
