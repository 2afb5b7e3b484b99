using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Node;

public sealed class BackoffExpiryTests
{
    [Fact]
    public void A_failed_webhook_expires_during_its_backoff()
    {
        var world = new NodeWorld();
        var node = world.Nodes[0];
        var group = NodeWorld.VNode(0);
        Assert.True(world.Answer(world.Ask(world.Leader!, NodeWorld.Put(1))).IsOk);
        var create = new JobRequest
        {
            Kind = JobRequestKind.Create,
            Key = JobKey.Of("shop", "carts", "1"),
            RequestId = new RequestId(99),
            DelayMs = 100,
            Content = new JobContent { Route = NodeWorld.Mail, ExpireAfterMs = 1_000 },
        };
        node.Core.Call(99, group, create, world.Now, node.Output);
        world.RunUntil(() => node.Sends.Count > 0);
        world.RunUntil(() => node.Core.BeginSend(group, node.Sends[0].Claim, world.Now).Decision == SendDecision.Write);

        var failure = AttemptResult.Refused(AttemptVerdict.Retry, 500, 1, retryAfterMs: 600_000);
        node.Core.Trigger.OnAttemptEnded(group, node.Sends[0].Claim, failure, world.Now);
        world.Run(1_100);

        Assert.Equal(JobState.Expired, world.Answer(world.Get(node, 0, "1")).State);
        Assert.Single(node.Sends);
    }
}
