using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Tests.Node;

public sealed class RetentionFlowTests
{
    private const int FloorEveryMs = 15_000;
    private const int VNode = 2;

    [Fact]
    public void A_leader_moves_a_floor_that_is_catching_up_again_without_the_usual_pause()
    {
        var world = new NodeWorld(NodeWorld.Options.Trigger with { FinishedFloorEveryMs = FloorEveryMs });
        var core = world.Nodes[0].Core;
        var jobs = (JobStateMachine)core.Find(NodeWorld.VNode(0))!.Machine;
        world.RunUntil(() => core.Engine.Level == FeatureLevel.Newest);
        for (var minute = 1; minute <= 3 * FinishedBuckets.PassedMinutesMax; minute++)
        {
            jobs.VNode.Jobs.Finished.Done.Add(new UnixMs(minute * FinishedBuckets.MinuteMs), new FinishedSum(1, 1, 1));
        }

        world.RunUntil(() => jobs.PurgeFilter != default);
        var firstMoveAt = world.Now;
        Assert.Equal(2 * FinishedBuckets.PassedMinutesMax, jobs.FinishedCount);
        world.RunUntil(() => jobs.FinishedCount == 0);

        Assert.InRange(world.Now - firstMoveAt, 0, FloorEveryMs / 3);
    }

    [Fact]
    public void A_new_leader_moves_the_floors_when_its_predecessor_would_have()
    {
        var world = new NodeWorld(NodeWorld.Options.Trigger with { FinishedFloorEveryMs = FloorEveryMs });
        var old = world.AddReplicated(VNode);
        var follower = world.Nodes.First(node => node != old);
        var jobs = (JobStateMachine)follower.Core.Find(NodeWorld.VNode(VNode))!.Machine;
        world.RunUntil(() => jobs.FloorsMovedAt != default);
        var firstMove = jobs.FloorsMovedAt;
        world.Run(FloorEveryMs * 2 / 3);

        world.IsLost = message => message.From == old.Id || message.To == old.Id;
        world.RunUntil(() => jobs.FloorsMovedAt != firstMove);

        Assert.InRange(jobs.FloorsMovedAt - firstMove, FloorEveryMs, FloorEveryMs * 4 / 3);
    }
}
