using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Triggering;

/// <summary>The failure of one job or key is its own. A recipient that is down still gets only probes.</summary>
public sealed class FailingJobsTests
{
    private const int LateMsMax = 300;
    private static readonly AttemptResult Failure = AttemptResult.Refused(AttemptVerdict.Retry, 500, 5);
    private static readonly AttemptResult Overload = AttemptResult.Refused(AttemptVerdict.HoldRoute, 503, 5);
    private static readonly AttemptResult Success = AttemptResult.Done(200, 5);

    [Theory]
    [InlineData(30, false)]
    [InlineData(30, true)]
    [InlineData(1_000, false)]
    [InlineData(1_000, true)]
    public void A_healthy_job_is_on_time_right_after_many_jobs_have_failed(int badCount, bool hasLanes)
    {
        var rig = ARig(Failure);
        CreateMany(rig, "bad", badCount, 1_000, hasLanes: hasLanes);
        RunUntilTried(rig, badCount);

        CreateMany(rig, "good", 1, rig.Now, hasLanes: hasLanes);
        rig.RunTo(rig.Now + 1_000);

        AssertOnTime(rig, 1);
    }

    [Theory]
    [InlineData(1_000, 1_733)]
    [InlineData(1_000, 20)]
    [InlineData(12_000, 1_733)]
    public void Healthy_jobs_pass_bad_ones_that_wait_for_their_first_attempt(int badCount, int everyMs)
    {
        var rig = ARig(Failure);
        CreateMany(rig, "bad", badCount, 1_000);
        rig.RunTo(4_000);

        CreateMany(rig, "good", 40, 5_000, everyMs);
        rig.RunTo(6_000 + (40 * everyMs));

        AssertOnTime(rig, 40);
    }

    [Fact]
    public void A_healthy_job_passes_more_bad_ones_than_their_route_may_keep_in_memory()
    {
        var rig = ARig(Failure);
        CreateMany(rig, "bad", 12_000, 1_000);
        CreateMany(rig, "good", 1, 1_500);

        rig.RunTo(3_000);

        AssertOnTime(rig, 1);
    }

    [Theory]
    [InlineData(0, 1_733)]
    [InlineData(0, 10)]
    [InlineData(1, 173)]
    public void Healthy_jobs_pass_a_thousand_that_keep_retrying(int concurrency, int everyMs)
    {
        var rig = ARig(Failure, route => route with { BackoffMaxMs = 1_000, Concurrency = concurrency });
        CreateMany(rig, "bad", 1_000, 1_000);
        RunUntilTried(rig, 1_000);

        CreateMany(rig, "good", 100, rig.Now + 2_000, everyMs);
        rig.RunTo(rig.Now + 3_000 + (100 * everyMs));

        AssertOnTime(rig, 100);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(100)]
    public void A_stream_of_healthy_jobs_gets_its_window_back_within_ten_round_trips(int commitMs)
    {
        var rig = ARig(Failure);
        CreateMany(rig, "bad", 330, 1_000);
        RunUntilTried(rig, 330);
        rig.CommitMs = () => commitMs;

        CreateMany(rig, "good", 500, rig.Now + 2_000, everyMs: 20);
        rig.RunTo(rig.Now + 30_000);

        var roundTripMs = 2 * commitMs;
        AssertOnTime(rig, 500, LateMsMax + (10 * roundTripMs));
    }

    [Fact]
    public void A_new_leader_lets_a_healthy_job_pass_the_retries_that_it_finds()
    {
        var rig = ARig(Failure);
        CreateMany(rig, "bad", 1_000, 1_000);
        RunUntilTried(rig, 1_000);

        rig.Elect(1);
        CreateMany(rig, "good", 1, rig.Now + 50);
        rig.RunTo(rig.Now + 1_000);

        AssertOnTime(rig, 1);
    }

    [Theory]
    [InlineData("timeout")]
    [InlineData("503")]
    public void Healthy_jobs_pass_the_retries_of_jobs_that_hang_or_overload_their_recipient(string failure)
    {
        var rig = ARig(Overload);
        if (failure == "timeout")
        {
            rig.Recipient = send => IsBad(send.Key.Id)
                ? (10_000, AttemptResult.Lost(AttemptError.Timeout, 10_000))
                : (5, Success);
        }

        CreateMany(rig, "bad", 30, 1_000);
        RunUntilTried(rig, 30);

        CreateMany(rig, "good", 100, rig.Now + 11_000, everyMs: 370);
        rig.RunTo(rig.Now + 50_000);

        AssertOnTime(rig, 100);
    }

    [Fact]
    public void A_job_that_has_failed_once_does_not_wait_for_a_probe_of_each_bad_job()
    {
        var rig = ARig(Failure);
        CreateMany(rig, "bad", 200, 1_000);
        RunUntilTried(rig, 200);
        rig.Recipient = send => (5, IsBad(send.Key.Id) || send.Attempt == 1 ? Failure : Success);

        rig.Create("unlucky", rig.Now + 10_000);
        rig.RunTo(rig.Now + 22_000);

        Assert.Equal(JobState.Delivered, rig.View("unlucky").State);
    }

    [Fact]
    public void A_single_failure_leaves_the_order_of_the_jobs()
    {
        var rig = ARig(Failure, static route => route with { Concurrency = 1 });
        rig.Create("bad", 1_000);
        CreateMany(rig, "good", 50, 1_001, everyMs: 1);

        rig.RunTo(10_000);

        var good = rig.Arrivals.Where(static arrival => !IsBad(arrival.Job)).Select(static arrival => arrival.Job);
        Assert.Equal(Enumerable.Range(0, 50).Select(static i => "good" + i), good);
    }

    [Theory]
    [InlineData("500", false, 330)]
    [InlineData("500", true, 330)]
    [InlineData("503", false, 40)]
    [InlineData("503", true, 80)]
    [InlineData("429", false, 15)]
    [InlineData("429", true, 60)]
    [InlineData("unreachable", false, 30)]
    public void A_recipient_that_is_down_gets_only_probes_although_new_jobs_keep_coming(
        string failure, bool hasLanes, int claimsMax)
    {
        var rig = ARig(failure switch { "503" => Overload, "429" => RouteHoldTests.Throttled(12_000), _ => Failure });
        rig.ConnectMs = _ => failure == "unreachable" ? null : 0;
        CreateMany(rig, "bad", 3_000, 1_000, everyMs: 20, hasLanes);

        rig.RunTo(61_000);

        Assert.InRange(rig.Claims.Count, 5, claimsMax);
        Assert.Single(rig.Engine.ListHeld());
    }

    [Fact]
    public void A_recipient_that_is_down_costs_few_jobs_that_are_sent_at_most_once()
    {
        var rig = ARig(Failure, static route => route with { Mode = DeliveryMode.AtMostOnce });
        CreateMany(rig, "bad", 3_000, 1_000, everyMs: 20);

        rig.RunTo(61_000);

        Assert.InRange(rig.Arrivals.Count, 10, 70);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(30)]
    public void Retry_After_in_a_lane_delays_no_other_lane(int badCount)
    {
        var rig = ARig(RouteHoldTests.Throttled(12_000));
        CreateMany(rig, "bad", badCount, 1_000, hasLanes: true);
        CreateMany(rig, "good", 20, 1_500, everyMs: 1_000, hasLanes: true);

        rig.RunTo(30_000);

        AssertOnTime(rig, 20);
        var times = rig.Arrivals.FindAll(static arrival => arrival.Job == "{bad0}job");
        Assert.InRange(times[1].At - times[0].At, 12_000, badCount == 1 ? 12_100 : 14_000);
    }

    [Theory]
    [InlineData(DeliveryMode.AtLeastOnce, 4)]
    [InlineData(DeliveryMode.AtMostOnce, 1)]
    public void Retry_After_delays_all_jobs_of_its_lane(DeliveryMode mode, int places)
    {
        var rig = ARig(RouteHoldTests.Throttled(12_000), route => route with { Mode = mode });
        for (var i = 0; i < 10; i++)
        {
            rig.Create("{bad}" + i, 1_000 + (i * 100), change: job => InLane(job, places));
        }

        rig.RunTo(12_900);
        var countBefore = rig.Arrivals.Count;
        rig.RunTo(13_200);

        Assert.Equal(1, countBefore);
        Assert.True(rig.Arrivals.Count > 1);
        Assert.Empty(rig.Engine.ListHeld());
    }

    [Fact]
    public void A_lane_that_is_refused_without_a_delay_is_tried_less_and_less_often()
    {
        var rig = ARig(Overload);
        CreateMany(rig, "bad", 1, 1_000, hasLanes: true);

        rig.RunTo(61_000);

        Assert.InRange(rig.Arrivals.Count, 15, 20);
        Assert.Equal(JobState.Retrying, rig.View("{bad0}job").State);
    }

    [Fact]
    public void Retry_After_without_a_lane_holds_the_route_even_while_jobs_overtake()
    {
        var rig = ARig(Failure);
        CreateMany(rig, "bad", 30, 1_000);
        RunUntilTried(rig, 30);
        rig.Recipient = send => (5, send.Key.Id == "slow" ? RouteHoldTests.Throttled(12_000) : Success);
        var askedAt = rig.Now + 300;
        rig.Create("slow", askedAt);
        CreateMany(rig, "good", 1, askedAt + 1_000);

        rig.RunTo(askedAt + 13_000);

        Assert.DoesNotContain(rig.Arrivals, arrival => arrival.At > askedAt + 100 && arrival.At < askedAt + 12_000);
        Assert.Equal(JobState.Delivered, rig.View("good0").State);
    }

    [Fact]
    public void Retries_do_not_starve_the_backlog_of_a_route_that_prefers_new_jobs()
    {
        var rig = AResumedRig(badCount: 130, static route => route with { PrefersNew = true, BackoffMaxMs = 1_000 });

        rig.RunTo(120_000);

        Assert.Equal(JobState.Delivered, rig.View("good0").State);
    }

    [Fact]
    public void A_held_route_reads_untried_jobs_from_its_backlog_before_its_next_probe()
    {
        var rig = AResumedRig(badCount: 400, static route => route);

        RunUntilTried(rig, 401);

        var times = rig.Arrivals.Where(static each => each.Attempt == 1).Select(static each => each.At).ToList();
        Assert.InRange(times.Zip(times.Skip(1), static (first, next) => next - first).Max(), 0, 1_000);
    }

    /// <summary>A pause has moved the bad jobs to the backlog, and a healthy one behind them.</summary>
    private static TriggerRig AResumedRig(int badCount, Func<Route, Route> change)
    {
        var rig = ARig(Failure, route => change(route) with { IsPaused = true });
        CreateMany(rig, "bad", badCount, 1_000);
        CreateMany(rig, "good", 1, 1_500);
        rig.RunTo(5_000);
        rig.PutRoute("r", route => change(route) with { IsPaused = false });
        return rig;
    }

    private static bool IsBad(string id) => id.Contains("bad", StringComparison.Ordinal);

    private static TriggerRig ARig(AttemptResult failure, Func<Route, Route>? change = null)
    {
        var rig = new TriggerRig();
        rig.PutRoute("r", route =>
        {
            var usual = route with { BackoffInitialMs = 1_000, BackoffMaxMs = 600_000 };
            return change is null ? usual : change(usual);
        });
        rig.Recipient = send => (5, IsBad(send.Key.Id) ? failure : Success);
        rig.RunTo(10);
        rig.Elect(0);
        rig.StepMs = 5;
        return rig;
    }

    private static void CreateMany(
        TriggerRig rig, string name, int count, long at, int everyMs = 0, bool hasLanes = false)
    {
        for (var i = 0; i < count; i++)
        {
            var id = hasLanes ? $"{{{name}{i}}}job" : name + i;
            rig.Create(id, at + (i * everyMs), change: job => hasLanes ? InLane(job, places: 1) : job);
        }
    }

    private static JobRequest InLane(JobRequest job, int places) =>
        job with { Content = job.Content with { Lane = new LaneTerms(places) } };

    private static void RunUntilTried(TriggerRig rig, int count)
    {
        while (rig.Arrivals.Count(static arrival => arrival.Attempt == 1) < count)
        {
            Assert.True(rig.Now < 300_000, "some jobs have not had their first attempt");
            rig.RunTo(rig.Now + 50);
        }
    }

    private static void AssertOnTime(TriggerRig rig, int count, int lateMsMax = LateMsMax)
    {
        var good = rig.Arrivals.FindAll(static arrival => !IsBad(arrival.Job));
        Assert.Equal(count, good.Count);
        Assert.InRange(good.Max(static arrival => arrival.At - arrival.TriggerAt), 0, lateMsMax);
    }
}
