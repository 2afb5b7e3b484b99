using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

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
        Assert.True(batch.TryAdd(cancel.ToCommand(new UnixMs(1), 0)));
        var sender = world.Nodes.First(node => node != leader).Id;
        var message = new NodeMessage(
            NodeMessageKind.ForwardOutcomes, sender, GroupId.System, ReplicaId.None, batch.Payload.ToArray());

        Assert.Equal(ErrorCode.None, leader.Core.Receive(message.Encode(), world.Now, leader.Output));

        Assert.True(world.Answer(world.Ask(leader, NodeWorld.Put(1))).IsOk);
    }
}
