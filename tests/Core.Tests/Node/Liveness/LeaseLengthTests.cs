using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

namespace TimeMachine.Core.Tests.Node;

/// <summary>How long a job stays with a worker that runs, is killed, or stands still with its node.</summary>
public sealed class LeaseLengthTests
{
    private const int LeaseMs = 5_000;
    private const long DayMs = 86_400_000;

    /// <summary>Each worker is killed at the worst moment: just after its pull, its receipt or a renewal.</summary>
    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 0)]
    [InlineData(true, 1)]
    [InlineData(true, 18)]
    public void With_renewals_of_five_seconds_a_job_starts_again_within_seven(bool sendsReceipts, int renewalCount)
    {
        var pull = new PullWorld(leaseMs: LeaseMs);
        pull.ChangeRoute(2, static route => route with { AttemptsMax = 1_000, BackoffInitialMs = 600_000 });
        pull.CreateDue();
        var job = Assert.Single(pull.Pull(pull.Front, sendsReceipts));
        Assert.True(!sendsReceipts || pull.Extend(job).IsOk);
        for (var renewal = 0; renewal < renewalCount; renewal++)
        {
            pull.World.Run(LeaseMs / 3);
            Assert.True(pull.Extend(job).IsOk);
        }

        var killedAt = pull.World.Now;
        var again = Assert.Single(pull.Pull(pull.Third, sendsReceipts: true, waitMs: 15_000));
        Assert.True(pull.Extend(again).IsOk);

        Assert.InRange(pull.World.Now - killedAt, LeaseMs, 7_000);
        Assert.Equal(2, again.Attempt);
    }

    [Fact]
    public void A_job_that_kills_a_second_worker_waits_for_its_backoff()
    {
        var pull = new PullWorld(leaseMs: 1_000);
        pull.ChangeRoute(2, static route => route with { AttemptsMax = 1_000, BackoffInitialMs = 600_000 });
        pull.CreateDue();

        Assert.Single(pull.Pull(pull.Front));
        Assert.Single(pull.Pull(pull.Front, waitMs: 3_000));

        Assert.Empty(pull.Pull(pull.Front, waitMs: 4_000));
    }

    [Theory]
    [InlineData(6_000, 0)]
    [InlineData(600_000, 0)]
    [InlineData(600_000, -600_000)]
    [InlineData(600_000, 600_000)]
    public void A_node_that_has_stood_still_takes_no_lease_away(long stallMs, long stepMs)
    {
        var (pull, job) = BeginAlone(timeoutMs: 3_600_000);

        pull.World.Freeze(stallMs);
        pull.World.Nodes.ForEach(node => node.WallErrorMs = stepMs);
        pull.World.Run(3_000);

        Assert.Equal(LeaseStatus.Held, StatusOf(pull, job));
    }

    [Fact]
    public void The_lease_of_a_dead_worker_lapses_on_a_node_that_stalls_often()
    {
        var (pull, _) = BeginAlone(timeoutMs: 3_600_000);

        for (var stall = 0; stall < 8; stall++)
        {
            pull.World.Freeze(60_000);
            pull.World.Run(1_000);
        }

        Assert.Equal(JobState.Dead, pull.World.Answer(pull.World.Get(pull.World.Nodes[0], 0, "1")).State);
    }

    [Theory]
    [InlineData(RouteLimits.NoTimeoutMs, LeaseStatus.Held)]
    [InlineData(RouteLimits.PullTimeoutMsMax, LeaseStatus.TimedOut)]
    public void Only_an_attempt_without_a_time_limit_lasts_for_months(int timeoutMs, LeaseStatus expected)
    {
        var (pull, job) = BeginAlone(timeoutMs);

        pull.World.Freeze(90 * DayMs);
        pull.World.Run(2_000);

        Assert.Equal(expected, StatusOf(pull, job));
    }

    [Fact]
    public void No_time_limit_needs_a_pull_route()
    {
        var webhook = NodeWorld.ARoute() with { TimeoutMs = RouteLimits.NoTimeoutMs };
        var pull = webhook with { WebhookUrl = "", LeaseMs = LeaseMs };

        Assert.False(RouteCodec.IsValid(webhook));
        Assert.False(RouteCodec.IsValid(pull with { TimeoutMs = RouteLimits.PullTimeoutMsMax + 1 }));
    }

    /// <summary>Begins a job in a vnode with one voter, whose leader no stall can change.</summary>
    private static (PullWorld Pull, PulledJob Job) BeginAlone(int timeoutMs)
    {
        var pull = new PullWorld(leaseMs: LeaseMs, timeoutMs: timeoutMs);
        Assert.True(pull.World.Answer(pull.World.Create(pull.World.Nodes[0], vnode: 0, "1", delayMs: 0)).IsOk);
        var job = pull.PullOne(pull.World.Nodes[0]);
        Assert.Equal(LeaseStatus.Held, StatusOf(pull, job));
        return (pull, job);
    }

    private static LeaseStatus? StatusOf(PullWorld pull, PulledJob job)
    {
        var node = pull.World.Nodes[0];
        var token = 2_000_000 + (ulong)pull.World.Now.Value;
        var extend = new ExtendLease { Key = job.Key, Lease = job.Lease };
        node.Core.Call(token, job.Group, extend, pull.World.Now, node.Output);
        return (pull.World.Answer(token).Body as LeaseView)?.Status;
    }
}
