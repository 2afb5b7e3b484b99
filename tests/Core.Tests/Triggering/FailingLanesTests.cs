using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Triggering;

/// <summary>Lanes that hang, refuse or ask for a pause leave the route to the other lanes. One node leads all of them.
/// </summary>
public sealed class FailingLanesTests
{
    private const int LateMsMax = 250;
    private const int TimeoutMs = 10_000;
    private const int HourMs = 3_600_000;
    private readonly TriggerRig _rig = new();

    /// <summary>The requests of bad lanes and of good ones, with their ends.</summary>
    private readonly List<(bool IsBad, long From, long To)> _requests = [];

    public static MatrixTheoryData<string, int> Troubles { get; } =
        new(["hang", "endless body", "500", "503", "pause"], [1, 12, 100]);

    [Theory]
    [MemberData(nameof(Troubles))]
    public void A_busy_route_stays_on_time_from_the_first_failure_on(string trouble, int badCount)
    {
        Start(trouble);
        Create("good", 1_000, at: 1_000, everyMs: 25);
        Create("bad", badCount, at: 3_000);

        _rig.RunTo(27_000);

        AssertOnTime(1_000);
    }

    [Theory]
    [MemberData(nameof(Troubles))]
    public void A_quiet_route_that_has_accepted_nothing_yet_is_on_time_too(string trouble, int badCount)
    {
        Start(trouble);
        Create("bad", badCount, at: 1_000, everyMs: 3);
        Create("good", 6, at: 2_000, everyMs: 7_300);

        _rig.RunTo(40_000);

        AssertOnTime(6);
    }

    [Theory]
    [InlineData("hang", 12_000)]
    [InlineData("hang", 45_000)]
    [InlineData("503", 12_000)]
    [InlineData("pause", 12_000)]
    public void The_first_healthy_jobs_are_on_time_long_after_only_bad_lanes_had_jobs(string trouble, int at)
    {
        Start(trouble);
        Create("bad", 100, at: 1_000);
        Create("good", 20, at);

        _rig.RunTo(at + 1_000);

        AssertOnTime(20);
    }

    [Fact]
    public void A_healthy_job_is_on_time_if_it_is_due_together_with_twelve_that_hang()
    {
        Start("hang");
        Create("bad", 12, at: 1_000);
        Create("good", 1, at: 1_000);

        _rig.RunTo(2_000);

        AssertOnTime(1);
    }

    [Theory]
    [InlineData("hang", DeliveryMode.AtLeastOnce, 64)]
    [InlineData("500", DeliveryMode.AtLeastOnce, 64)]
    [InlineData("hang", DeliveryMode.AtMostOnce, 4)]
    public void Lanes_with_many_slots_and_untried_jobs_leave_room_too(string trouble, DeliveryMode mode, int slots)
    {
        Start(trouble, route => route with { Mode = mode });
        Create("good", 250, at: 1_000, everyMs: 100);
        for (var i = 0; i < 1_000; i++)
        {
            CreateInLane($"{{bad{i % 12}}}{i}", 3_000 + (10 * i), slots);
        }

        _rig.RunTo(27_000);

        AssertOnTime(250);
    }

    [Theory]
    [InlineData(0, 128)]
    [InlineData(16, 8)]
    public void Lanes_that_have_failed_use_at_most_half_of_the_open_requests(int concurrency, int openMax)
    {
        Start("hang", route => route with { Concurrency = concurrency, BackoffMaxMs = 1_000 });
        Create("bad", 3 * openMax, at: 1_000, everyMs: 8_000 / openMax);
        Create("early", 1_200, at: 1_000, everyMs: 50);
        Create("good", 400, at: 61_000, everyMs: 50);

        _rig.RunTo(82_000);

        AssertOnTime(400);
        Assert.InRange(MostOpen(_requests.FindAll(static each => each is { IsBad: true, To: > 61_000 })), 1, openMax);
        Assert.InRange(MostOpen(_requests), 1, 2 * openMax);
    }

    [Fact]
    public void A_retry_is_not_starved_by_healthy_lanes_that_are_slow()
    {
        Start("500", static route => route with { Concurrency = 16 });
        var usual = _rig.Recipient;
        _rig.Recipient = send => IsSlow(send) ? (1_200, AttemptResult.Done(200, 1_200)) : usual(send);
        Create("slow", 100, at: 1_000, everyMs: 100);
        Create("good", 200, at: 1_000, everyMs: 50);
        Create("bad", 1, at: 4_000);

        _rig.RunTo(5_500);

        Assert.Contains(_rig.Arrivals, static arrival => arrival is { Job: "{bad0}job", Attempt: 2 });
    }

    [Fact]
    public void A_change_of_the_route_does_not_forget_the_lanes_that_hang()
    {
        Start("hang");
        Create("good", 200, at: 1_000, everyMs: 25);
        Create("bad", 100, at: 2_000);
        _rig.RunTo(4_010);

        _rig.PutRoute("r");
        _rig.RunTo(7_000);

        AssertOnTime(200);
    }

    [Fact]
    public void Healthy_jobs_leave_the_backlog_while_older_retries_wait_for_room()
    {
        Start("hang", static route => route with { Concurrency = 16 });
        Create("bad", 14, at: 1_000, everyMs: 100);
        Create("early", 30, at: 1_000, everyMs: 100);
        _rig.RunTo(5_000);
        _rig.PutRoute("r", static route => route with { Concurrency = 16, IsPaused = true });
        Create("good", 500, at: 15_000);
        _rig.RunTo(20_000);

        _rig.PutRoute("r", static route => route with { Concurrency = 16 });
        _rig.RunTo(25_000);

        Assert.Equal(500, GoodArrivals().Count);
    }

    [Fact]
    public void More_paused_lanes_than_a_node_remembers_do_not_pause_the_route()
    {
        Start("pause");
        Create("bad", 4_200, at: 1_000, everyMs: 2);
        Create("good", 500, at: 1_000, everyMs: 25);

        _rig.RunTo(14_000);

        AssertOnTime(500);
    }

    [Fact]
    public void The_retry_of_a_healthy_lane_does_not_wait_for_the_pause_of_other_lanes()
    {
        Start("pause");
        var usual = _rig.Recipient;
        _rig.Recipient = send => IsBad(send) || send.Attempt > 1 ? usual(send) : ResponseOf("500");
        Create("good", 1, at: 1_000);
        Create("bad", 12, at: 1_000);

        _rig.RunTo(20_000);

        Assert.Equal(JobState.Delivered, _rig.View("{good0}job").State);
    }

    /// <summary>The route has 3,000 jobs for the minute after its recipient has gone down.</summary>
    [Theory]
    [InlineData("hang", DeliveryMode.AtLeastOnce, 80)]
    [InlineData("503", DeliveryMode.AtLeastOnce, 200)]
    [InlineData("pause", DeliveryMode.AtLeastOnce, 110)]
    [InlineData("500", DeliveryMode.AtMostOnce, 70)]
    public void A_recipient_that_goes_down_for_all_lanes_is_spared(string trouble, DeliveryMode mode, int requestsMax)
    {
        Start(trouble, route => route with { Mode = mode });
        Create("good", 100, at: 1_000, everyMs: 20);
        Create("bad", 3_000, at: 3_000, everyMs: 20);

        _rig.RunTo(63_000);

        Assert.InRange(_requests.Count(static request => request.IsBad), 10, requestsMax);
        Assert.Single(_rig.Engine.ListHeld());
    }

    [Fact]
    public void The_retries_of_all_lanes_are_sent_quickly_once_the_recipient_is_back()
    {
        Start("500", static route => route with { BackoffMaxMs = 1_000 });
        Create("bad", 500, at: 1_000);
        _rig.RunTo(120_000);

        _rig.Recipient = static _ => (100, AttemptResult.Done(200, 100));
        _rig.RunTo(128_000);

        Assert.All(Enumerable.Range(0, 500), i => Assert.Equal(JobState.Delivered, _rig.View($"{{bad{i}}}job").State));
    }

    [Theory]
    [InlineData(1, 500)]
    [InlineData(4, 1_000)]
    public void A_slow_recipient_with_a_queue_gets_each_job_of_its_lanes_once(int threadCount, int workMs)
    {
        Start("hang");
        QueueSlowLanes(threadCount, workMs);
        Create("slow", 200, at: 1_000, everyMs: 20);

        _rig.RunTo(110_000);

        Assert.Equal(200, _rig.Arrivals.Count);
    }

    [Theory]
    [InlineData(4, 500, 20, 200)]
    [InlineData(4, 500, 20, 10)]
    [InlineData(1, 100, 20, 200)]
    [InlineData(4, 1_000, 100, 200)]
    public void Slow_jobs_that_queue_beside_quick_ones_are_sent_once(
        int threadCount, int workMs, int slowEveryMs, int quickEveryMs)
    {
        Start("hang");
        QueueSlowLanes(threadCount, workMs);
        Create("slow", 400, at: 1_000, slowEveryMs);
        Create("good", 400, at: 1_010, quickEveryMs);

        _rig.RunTo(121_000);

        Assert.Equal(800, _rig.Arrivals.Count);
        Assert.Equal(400, CountIn(JobState.Delivered, "slow", 400));
    }

    [Theory]
    [InlineData(1, 3_000, 3_000)]
    [InlineData(8, 3_000, 3_000)]
    [InlineData(1, 400, 3_000)]
    public void A_slow_lane_does_not_end_the_protection_from_lanes_that_hang(int slots, int firstMs, int laterMs)
    {
        Start("hang");
        var usual = _rig.Recipient;
        _rig.Recipient = send =>
        {
            var takesMs = send.Key.Id == "{slow}0" ? firstMs : laterMs;
            return IsSlow(send) ? (takesMs, AttemptResult.Done(200, takesMs)) : usual(send);
        };
        for (var i = 0; i < 60; i++)
        {
            CreateInLane($"{{slow}}{i}", 1_000 + i, slots);
        }

        Create("good", 400, at: 1_000, everyMs: 50);
        Create("bad", 100, at: 16_000);

        _rig.RunTo(22_000);

        AssertOnTime(400);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1_000)]
    public void A_recipient_with_a_rate_limit_does_not_use_up_the_attempts_of_its_lanes(int retryAfterMs)
    {
        Start("503", static route => route with { AttemptsMax = 5 });
        var refusal = retryAfterMs > 0 ? (5, RouteHoldTests.Throttled(retryAfterMs)) : ResponseOf("503");
        var usedUntil = 0L;
        _rig.Recipient = _ =>
        {
            // The recipient takes ten jobs a second, also in one burst.
            var next = Math.Max(usedUntil, _rig.Now - 1_000) + 100;
            if (next > _rig.Now)
            {
                return refusal;
            }

            usedUntil = next;
            return ResponseOf("200");
        };
        Create("good", 2_000, at: 1_000);

        _rig.RunTo(31_000);

        Assert.Equal(0, CountIn(JobState.Dead, "good", 2_000));
        Assert.InRange(CountIn(JobState.Delivered, "good", 2_000), 250, 310);
        Assert.InRange(_rig.Arrivals.Count, 250, 5_000);
    }

    [Fact]
    public void An_outage_ends_fewer_than_ten_jobs_that_have_one_attempt()
    {
        Start("500", static route => route with { AttemptsMax = 1 });
        _rig.Recipient = _ => ResponseOf(_rig.Now is > 2_000 and < 30_000 ? "500" : "200");
        Create("good", 1_500, at: 1_000, everyMs: 2);

        _rig.RunTo(45_000);

        Assert.InRange(CountIn(JobState.Dead, "good", 1_500), 0, 9);
        Assert.InRange(CountIn(JobState.Delivered, "good", 1_500), 1_491, 1_500);
    }

    private static bool IsSlow(SendRequest send) => send.Key.Id.StartsWith("{slow", StringComparison.Ordinal);

    private static bool IsBad(SendRequest send) => send.Key.Id.StartsWith("{bad", StringComparison.Ordinal);

    private static (long TakesMs, AttemptResult Result) ResponseOf(string behaviour) => behaviour switch
    {
        "hang" => (TimeoutMs, AttemptResult.Lost(AttemptError.Timeout, TimeoutMs)),
        "500" or "endless body" => (5, AttemptResult.Refused(AttemptVerdict.Retry, 500, 5)),
        "503" => (5, AttemptResult.Refused(AttemptVerdict.HoldRoute, 503, 5)),
        "pause" => (5, RouteHoldTests.Throttled(HourMs)),
        _ => (5, AttemptResult.Done(200, 5)),
    };

    private static int MostOpen(List<(bool IsBad, long From, long To)> requests) =>
        requests.Max(first => requests.Count(other => other.From <= first.From && first.From < other.To));

    private void Start(string trouble, Func<Route, Route>? change = null)
    {
        _rig.PutRoute("r", route =>
        {
            var usual = route with { BackoffInitialMs = 1_000, BackoffMaxMs = 600_000 };
            return change is null ? usual : change(usual);
        });
        _rig.Recipient = send =>
        {
            var response = ResponseOf(IsBad(send) ? trouble : "200");
            _requests.Add((IsBad(send), _rig.Now, _rig.Now + response.TakesMs));
            return response;
        };
        _rig.ResponseMs = send => trouble == "endless body" && IsBad(send) ? TimeoutMs : 0;
        _rig.RunTo(10);
        _rig.Elect(0);
        _rig.StepMs = 5;
    }

    /// <summary>Makes the requests of slow lanes wait for the recipient's threads.</summary>
    private void QueueSlowLanes(int threadCount, int workMs)
    {
        var usual = _rig.Recipient;
        var freeAt = new long[threadCount];
        _rig.Recipient = send =>
        {
            if (!IsSlow(send))
            {
                return usual(send);
            }

            var thread = Array.IndexOf(freeAt, freeAt.Min());
            freeAt[thread] = Math.Max(freeAt[thread], _rig.Now) + workMs;
            var takesMs = (int)(freeAt[thread] - _rig.Now);
            return takesMs < TimeoutMs ? (takesMs, AttemptResult.Done(200, takesMs)) : ResponseOf("hang");
        };
    }

    private int CountIn(JobState state, string name, int count) =>
        Enumerable.Range(0, count).Count(i => _rig.View($"{{{name}{i}}}job").State == state);

    /// <summary>Creates one job in each of several lanes.</summary>
    private void Create(string name, int count, long at, int everyMs = 0)
    {
        for (var i = 0; i < count; i++)
        {
            CreateInLane($"{{{name}{i}}}job", at + (i * everyMs), slots: 1);
        }
    }

    private void CreateInLane(string id, long at, int slots) =>
        _rig.Create(id, at, change: job => job with { Content = job.Content with { Lane = new LaneTerms(slots) } });

    private List<Arrival> GoodArrivals() =>
        _rig.Arrivals.FindAll(static arrival => arrival.Job.StartsWith("{good", StringComparison.Ordinal));

    private void AssertOnTime(int count)
    {
        var good = GoodArrivals();
        Assert.Equal(count, good.Count);
        Assert.InRange(good.Max(static arrival => arrival.At - arrival.TriggerAt), 0, LateMsMax);
    }
}
