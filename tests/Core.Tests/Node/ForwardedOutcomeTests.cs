using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Node;

public sealed class ForwardedOutcomeTests
{
    [Fact]
    public void Job_commands_never_reach_the_log_of_the_system_group()
    {
        var world = new NodeWorld();
        var leader = world.Leader!;
        var batch = new CommandBatch();
        var cancel = new JobRequest { Kind = JobRequestKind.Cancel, Key = JobKey.Of("shop", "carts", "1") };
        Assert.True(batch.TryAdd(cancel.ToCommand(new UnixMs(1), 0, routeRevision: default)));
        var sender = world.Nodes.First(node => node != leader).Id;
        var message = new NodeMessage(
            NodeMessageKind.ForwardOutcomes, sender, GroupId.System, ReplicaId.None, batch.Payload.ToArray());

        Assert.Equal(ErrorCode.None, leader.Core.Receive(message.Encode(new()), world.Now, leader.Output));

        Assert.True(world.Answer(world.Ask(leader, NodeWorld.Put(1))).IsOk);
    }

    [Fact]
    public void The_response_to_an_at_most_once_job_outlasts_a_loss_of_the_majority()
    {
        const int VNode = 2;
        var world = new NodeWorld();
        var sender = world.AddReplicated(VNode);
        var send = Begin(world, sender, VNode, DeliveryMode.AtMostOnce);

        world.IsLost = _ => true;
        sender.Core.Trigger.OnAttemptEnded(send.Group, send.Claim, AttemptResult.Done(200, 1), world.Now);
        world.Run(7_000);
        var isStopDelayed = sender.Core.Trigger.HasOpenHere;

        // The others elect a leader without the sender, so the proposal in the sender's log is lost.
        world.IsLost = message => message.From == sender.Id || message.To == sender.Id;
        world.Run(3_000);
        var leader = world.Nodes.Single(node => node.Leads(send.Group));
        var before = world.Answer(world.Get(leader, VNode, "1")).State;
        world.IsLost = _ => false;
        world.Run(1_000);

        var after = world.Answer(world.Get(leader, VNode, "1")).State;
        Assert.Equal((JobState.Unknown, JobState.Delivered), (before, after));
        Assert.False(isStopDelayed);
    }

    [Fact]
    public void The_response_to_an_at_least_once_job_outlasts_a_loss_of_the_majority()
    {
        const int VNode = 2;
        var world = new NodeWorld();
        var sender = world.AddReplicated(VNode);
        world.RunUntil(() => sender.Core.Engine.Level == FeatureLevel.Newest);
        var send = Begin(world, sender, VNode, DeliveryMode.AtLeastOnce);
        world.IsLost = _ => true;
        world.RunUntil(() => !sender.Leads(send.Group));

        sender.Core.Trigger.OnAttemptEnded(send.Group, send.Claim, AttemptResult.Done(200, 1), world.Now);
        world.Run(7_000);
        world.IsLost = _ => false;
        world.Run(3_000);

        var leader = world.Nodes.Single(node => node.Leads(send.Group));
        Assert.Equal(JobState.Delivered, world.Answer(world.Get(leader, VNode, "1")).State);
    }

    /// <summary>Creates the job "1", and returns its claim once the request may be written.</summary>
    private static ReadySend Begin(NodeWorld world, TestNode sender, int vnode, DeliveryMode mode)
    {
        var put = NodeWorld.Put(1) with { Route = NodeWorld.ARoute() with { Mode = mode } };
        Assert.True(world.Answer(world.Ask(world.Leader!, put)).IsOk);
        Assert.True(world.Answer(world.Create(sender, vnode, "1", delayMs: 100)).IsOk);
        world.RunUntil(() => sender.Sends.Count > 0);
        var send = sender.Sends[0];
        world.RunUntil(() => sender.Core.BeginSend(send.Group, send.Claim, world.Now).Decision == SendDecision.Write);
        return send;
    }
}
