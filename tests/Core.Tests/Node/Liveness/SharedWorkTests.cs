using TimeMachine.Core.Node;

namespace TimeMachine.Core.Tests.Node;

/// <summary>How the jobs of one pull route are divided among its workers.</summary>
public sealed class SharedWorkTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_burst_spreads_over_the_idle_workers(bool isOnOneNode)
    {
        var pull = new PullWorld();
        var ids = Enumerable.Range(0, 12).ToList();
        var creates = ids.ConvertAll(id => pull.World.Create(pull.First, PullWorld.VNode, $"{id}", 500));
        Assert.All(creates, token => Assert.True(pull.World.Answer(token).IsOk));

        var polls = pull.World.Nodes.ConvertAll(node => pull.BeginPull(isOnOneNode ? pull.Front : node));

        Assert.All(polls, poll => Assert.InRange(JobsOf(pull, poll).Count, 1, 6));
    }

    [Fact]
    public void A_limited_route_hands_out_a_job_for_each_one_that_ends()
    {
        var (pull, running) = FullRoute();

        Assert.True(pull.Finish(running[0]).IsOk);

        Assert.Single(pull.Pull(pull.Third));
        Assert.Empty(pull.Pull(pull.Front, waitMs: 15_000));
    }

    [Fact]
    public void Running_jobs_keep_their_slots_when_their_leader_fails()
    {
        var (pull, running) = FullRoute();

        pull.Isolate(pull.First);
        pull.World.Run(3_000);

        Assert.Empty(pull.Pull(pull.Third, waitMs: 15_000));
        Assert.True(pull.Finish(running[0]).IsOk);
        Assert.Single(pull.Pull(pull.Third));
        Assert.Empty(pull.Pull(pull.Third));
    }

    [Fact]
    public void A_leader_that_hands_running_jobs_over_does_not_reuse_their_slots()
    {
        const int Other = PullWorld.VNode + 1;
        var (pull, running) = FullRoute();
        MoveLeader(pull, pull.World.AddReplicated(Other), NodeWorld.VNode(Other), pull.First);
        var waiting = Enumerable.Range(0, 5).Select(id => pull.World.Create(pull.First, Other, $"other-{id}", 0));
        Assert.All(waiting.ToList(), token => Assert.True(pull.World.Answer(token).IsOk));

        MoveLeader(pull, pull.First, PullWorld.Group, pull.Third);

        Assert.Empty(pull.Pull(pull.Front, waitMs: 15_000));
        Assert.True(pull.Finish(running[0]).IsOk);
        Assert.Single(pull.Pull(pull.Front));
        Assert.Empty(pull.Pull(pull.Front));
    }

    private static void MoveLeader(PullWorld pull, TestNode from, GroupId group, TestNode to)
    {
        if (from != to)
        {
            from.Core.Engine.TransferLeadership(group, to.Core.Engine.Find(group)!.Self, pull.World.Now);
        }

        pull.World.RunUntil(() => to.Leads(group));
        pull.World.Run(100);
    }

    private static (PullWorld Pull, List<PulledJob> Running) FullRoute()
    {
        var pull = new PullWorld(concurrency: 3);
        for (var id = 0; id < 10; id++)
        {
            pull.CreateDue($"{id}");
        }

        var running = new List<PulledJob>();
        while (pull.Pull(pull.Front) is [_, ..] jobs)
        {
            running.AddRange(jobs);
        }

        Assert.Equal(3, running.Count);
        return (pull, running);
    }

    private static IReadOnlyList<PulledJob> JobsOf(PullWorld pull, ulong poll) =>
        Assert.IsType<PulledJobs>(pull.World.Answer(poll).Body).Jobs;
}
