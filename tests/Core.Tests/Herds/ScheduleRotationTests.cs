using TimeMachine.Core.Jobs;
using TimeMachine.Core.Tests.Node;

namespace TimeMachine.Core.Tests.Herds;

/// <summary>The vnodes of a node take turns in a herd of schedules.</summary>
public sealed class ScheduleRotationTests
{
    private const int EachCount = 48;
    private const int RoundCount = 8;
    private readonly NodeWorld _world = new LimitedWorld().World;
    private readonly List<GroupId> _groups = [.. Enumerable.Range(10, 16).Select(NodeWorld.VNode)];

    public ScheduleRotationTests()
    {
        _groups.ForEach(group => Node.Create(group, group.Value, NodeWorld.OnlyOn(1, group.Value)));
        _world.RunUntil(() => _groups.TrueForAll(Node.Leads));
        _world.Run(100);
        for (var i = 0; i < EachCount * _groups.Count; i++)
        {
            var put = LimitedWorld.Schedule($"s{i}", cron: "* * * * *");
            Node.Core.Call(1_000 + (ulong)i, _groups[i % _groups.Count], put, _world.Now, Node.Output);
        }

        // The schedules wake after 19.75 s. Their first rounds stay open, and show that each vnode has a herd.
        _world.Run(19_600 - (int)_world.Now.Value);
        Node.IsApplyHeld = true;
        _world.Run(200);
        Node.IsApplyHeld = false;
        Node.Turn(_world.Now);
        Assert.All(JobCounts, static count => Assert.Equal(RoundCount, count));
    }

    private TestNode Node => _world.Nodes[0];

    private List<long> JobCounts =>
        _groups.ConvertAll(group => ((JobStateMachine)Node.Core.Find(group)!.Machine).VNode.Jobs.LiveCount);

    [Fact]
    public void Few_steps_are_in_the_log_at_once_and_no_vnode_falls_behind()
    {
        for (var turn = 0; turn < 200; turn++)
        {
            var before = JobCounts.Sum();

            Node.Turn(_world.Now);

            Assert.InRange(JobCounts.Sum() - before, 0, Node.Core.Trigger.HerdOpenMax + RoundCount);
            Assert.InRange(JobCounts.Max() - JobCounts.Min(), 0, 2 * RoundCount);
        }

        Assert.All(JobCounts, static count => Assert.Equal(EachCount, count));
    }

    [Fact]
    public void Slow_commits_let_only_one_more_step_of_each_vnode_into_the_log()
    {
        var before = JobCounts.Sum();
        Node.IsApplyHeld = true;
        _world.Run(150);

        Node.IsApplyHeld = false;
        Node.Turn(_world.Now);

        Assert.InRange(JobCounts.Sum() - before, _groups.Count, Node.Core.Trigger.HerdOpenMax + _groups.Count);
    }

    [Fact]
    public void Rounds_that_never_end_do_not_stop_the_other_vnodes()
    {
        Node.IsApplyHeld = true;
        _world.Run(120);

        Assert.All(_groups, group =>
            Assert.True(Node.Core.Engine.Find(group)!.Log.LastIndex > Node.Core.Find(group)!.Point.Index));
    }
}
