using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

namespace TimeMachine.Core.Tests.Node;

/// <summary>Watches of several routes, and the polls that follow them.</summary>
public sealed class WatchTests
{
    private static readonly RouteKey Absent = RouteKey.Of(NodeWorld.Mail.Database, "absent");
    private readonly PullWorld _pulls = new();
    private ulong _token = 2_000_000;

    private NodeWorld World => _pulls.World;

    [Fact]
    public void A_watch_on_another_node_ends_when_a_job_is_due_and_claims_nothing()
    {
        var watch = BeginWatch(waitMs: 20_000, NodeWorld.Mail, Absent);
        World.Run(10_000);
        var createdAt = World.Now;

        _pulls.CreateDue();
        var result = ResultOf(watch);

        Assert.InRange(World.Now - createdAt, 0, 200);
        Assert.Equal([NodeWorld.Mail], result.Ready);
        Assert.Equal([Absent], result.Missing);
        World.Run(1_000);
        Assert.Equal(JobState.Scheduled, _pulls.State());
    }

    [Fact]
    public void A_watch_waits_again_once_the_job_is_taken()
    {
        _pulls.CreateDue();
        Assert.Single(ResultOf(BeginWatch(waitMs: 2_000, NodeWorld.Mail)).Ready);
        Assert.Single(_pulls.Pull(_pulls.Front, sendsReceipts: false, waitMs: 0));
        var begunAt = World.Now;

        var result = ResultOf(BeginWatch(waitMs: 2_000, NodeWorld.Mail));

        Assert.Empty(result.Ready);
        Assert.InRange(World.Now - begunAt, 2_000, 2_100);
    }

    [Fact]
    public void A_paused_route_is_not_ready_and_a_resumed_one_is()
    {
        _pulls.ChangeRoute(2, route => route with { IsPaused = true });
        _pulls.CreateDue();

        var paused = ResultOf(BeginWatch(waitMs: 2_000, NodeWorld.Mail));
        var watch = BeginWatch(waitMs: 20_000, NodeWorld.Mail);
        _pulls.ChangeRoute(3, route => route with { IsPaused = false });

        Assert.Empty(paused.Ready);
        Assert.Single(ResultOf(watch).Ready);
    }

    [Fact]
    public void A_watch_whose_worker_has_gone_ends_at_once()
    {
        var begunAt = World.Now;
        var watch = BeginWatch(waitMs: 20_000, NodeWorld.Mail);

        _pulls.Front.Core.EndPoll(watch, _pulls.Front.Output);

        Assert.Empty(ResultOf(watch).Ready);
        Assert.InRange(World.Now - begunAt, 0, 100);
    }

    [Fact]
    public void A_poll_without_a_wait_gets_a_due_job_whose_commit_is_slow()
    {
        _pulls.CreateDue();
        Assert.Single(ResultOf(BeginWatch(waitMs: 2_000, NodeWorld.Mail)).Ready);

        var poll = _pulls.BeginPull(_pulls.Front, sendsReceipts: true, waitMs: 0);
        World.IsLost = message => message.IsBatch;
        World.Run(220);
        World.IsLost = static _ => false;

        Assert.Single(Assert.IsType<PulledJobs>(World.Answer(poll).Body).Jobs);
    }

    [Fact]
    public void A_poll_without_a_wait_ends_soon_if_the_limit_of_its_route_holds_the_jobs_back()
    {
        var limited = new PullWorld(concurrency: 1);
        limited.CreateDue("1");
        limited.CreateDue("2");
        limited.PullOne(limited.Front);
        limited.BeginPull(limited.Front, waitMs: 20_000);
        var begunAt = limited.World.Now;

        var jobs = limited.Pull(limited.Front, waitMs: 0);

        Assert.Empty(jobs);
        Assert.InRange(limited.World.Now - begunAt, 100, 250);
    }

    private ulong BeginWatch(int waitMs, params RouteKey[] routes)
    {
        _pulls.Front.Core.Watch(++_token, new WatchRequest([.. routes], waitMs), World.Now, _pulls.Front.Output);
        return _token;
    }

    private WatchedRoutes ResultOf(ulong token) => Assert.IsType<WatchedRoutes>(World.Answer(token).Body);
}
