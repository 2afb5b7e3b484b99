using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Node;

/// <summary>The floor of dead jobs waits for those that version 0.5.0 has stored without a retention.</summary>
public sealed class DeadJobTests
{
    private const long DayMs = 86_400_000;

    [Theory]
    [InlineData(null, true)]
    [InlineData(7 * DayMs, false)]
    public void A_job_that_an_older_version_has_ended_stays_unless_it_has_a_retention(long? retentionMs, bool stays)
    {
        var world = new NodeWorld(NodeWorld.Options.Trigger with { FinishedFloorEveryMs = 5_000 });
        var (node, key) = (world.Nodes[0], JobKey.Of("shop", "carts", "a"));
        var jobs = (JobStateMachine)node.Core.Find(NodeWorld.VNode(0))!.Machine;
        var database = new Database { Name = "shop", DeadRetentionMs = retentionMs };
        world.Answer(world.Ask(world.Leader!, NodeWorld.Put(1)));
        world.Answer(world.Ask(world.Leader!, new PutDatabase { Database = database, RequestId = new RequestId(2) }));
        world.Answer(world.Create(node, 0, "a"));
        var (row, endedAt) = (jobs.VNode.Jobs.Find(key)!, jobs.Get(key)!.CreatedAt - (30 * DayMs));
        jobs.VNode.Jobs.Put(key, row, row.EndedAs(JobState.Dead, ReplayRules.Current, endedAt, endedAt));
        Assert.Equal(default, jobs.PurgeFilter);

        world.RunUntil(() => jobs.PurgeFilter != default);

        Assert.Equal(stays, jobs.Get(key) is not null);
    }

    [Fact]
    public void The_floor_goes_on_when_those_jobs_are_decided()
    {
        var vnode = WithOldDeadJob();
        Assert.False(MayRaise(vnode));

        vnode.Ask(JobCommandKind.Redrive, "a");

        Assert.True(MayRaise(vnode));
    }

    [Fact]
    public void The_floor_goes_on_when_the_retention_of_another_database_ends()
    {
        var vnode = WithOldDeadJob();
        var (key, route) = (JobKey.Of("other", "c", "b"), RouteKey.Of("other", "r"));
        vnode.Apply(vnode.CreateOf("b", route: route) with { Key = key });
        vnode.Apply(new EndJobWithoutRoute { Time = vnode.Now, Key = key, Version = vnode.Last });
        Assert.False(MayRaise(vnode));

        vnode.Now += 7 * DayMs;

        Assert.True(MayRaise(vnode));
    }

    private static AVnode WithOldDeadJob()
    {
        var vnode = new AVnode();
        vnode.Create("a");
        vnode.Resolve("a", vnode.Claim("a"), OutcomeKind.Dead);
        vnode.Now += 30 * DayMs;
        return vnode;
    }

    private static bool MayRaise(AVnode vnode) =>
        vnode.Machine.MayRaiseDeadFloor(vnode.Now - (7 * DayMs), static database => database == "shop");
}
