using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Triggering;

/// <summary>Jobs of a recipient that accepts nothing for a while wait, and lose nothing.</summary>
public sealed class RouteHoldTests
{
    [Fact]
    public void A_recipient_that_accepts_one_job_a_second_gets_all_jobs_of_three_nodes_at_its_pace()
    {
        var rigs = new[] { ARig(1), ARig(2), ARig(3) };
        var acceptedAt = long.MinValue / 2;
        var requests = 0;
        foreach (var rig in rigs)
        {
            rig.Recipient = _ =>
            {
                requests++;
                var isFree = rig.Now - acceptedAt >= 1_000;
                acceptedAt = isFree ? rig.Now : acceptedAt;
                return (5, isFree ? AttemptResult.Done(200, 5) : Throttled(1_000));
            };
            CreateMany(rig, 100, 1_000);
        }

        RunAll(rigs, 340_000);

        Assert.All(rigs, rig => Assert.Equal(100, CountOf(rig, 100, JobState.Delivered)));
        Assert.InRange(requests, 300, 600);
    }

    [Theory]
    [InlineData(500)]
    [InlineData(503)]
    [InlineData(0)]
    public void After_an_hour_without_its_recipient_every_job_is_delivered_soon(int status)
    {
        const long BackAt = 3_600_000;
        var rig = ARig(1);
        rig.StepMs = 10;
        rig.ConnectMs = _ => status == 0 && rig.Now < BackAt ? null : 0;
        rig.Recipient = _ => (10, rig.Now < BackAt ? Refused(status) : AttemptResult.Done(200, 10));
        CreateMany(rig, 300, 1_000);

        rig.RunTo(BackAt);
        var claims = rig.Claims.Count;
        rig.RunTo(BackAt + 20_000);

        // After status 500, each job gets its first attempt, in addition to a probe every 5 s.
        Assert.InRange(claims, 100, status == 500 ? 300 + (BackAt / 5_000) : 1_000);
        Assert.Equal(300, CountOf(rig, 300, JobState.Delivered));
    }

    [Fact]
    public void While_a_route_is_held_one_job_at_a_time_is_sent_and_each_time_another()
    {
        var rig = ARig(1);
        var (open, most) = (0, 0);
        rig.Recipient = _ =>
        {
            most = rig.Now > 1_500 ? Math.Max(most, ++open) : most;
            rig.At(rig.Now + 50, () => open = Math.Max(0, open - 1));
            return (50, Refused(503));
        };
        CreateMany(rig, 10_000, 1_000);

        rig.RunTo(60_000);

        var probes = rig.Arrivals.Where(arrival => arrival.At > 1_500).Select(arrival => arrival.Job).ToList();
        Assert.InRange(probes.Count, 10, 30);
        Assert.Distinct(probes);
        Assert.Equal(1, most);
        Assert.InRange(rig.Claims.Count, 10, 50);
    }

    [Fact]
    public void A_poisonous_job_ends_by_its_own_attempts_and_keeps_no_other_waiting()
    {
        var rig = ARig(1);
        rig.PutRoute("r", route => route with { AttemptsMax = 5 });
        rig.Recipient = send => (5, send.Key.Id == "poison" ? Refused(503) : AttemptResult.Done(200, 5));
        rig.Create("poison", 1_000);
        for (var i = 0; i < 1_000; i++)
        {
            rig.Create("j" + i, 1_000 + (i * 10));
        }

        rig.RunTo(12_000);

        Assert.Equal(JobState.Dead, rig.View("poison").State);
        Assert.Equal(1_000, CountOf(rig, 1_000, JobState.Delivered));
        Assert.All(
            rig.Arrivals.Where(arrival => arrival.Job != "poison"),
            arrival => Assert.InRange(arrival.At - arrival.TriggerAt, 0, 100));
    }

    [Fact]
    public void A_poisonous_job_that_asks_for_an_hour_holds_its_route_once_at_most()
    {
        var rig = ARig(1);
        rig.StepMs = 10;
        rig.Recipient = send => (10, send.Key.Id == "poison" ? Throttled(3_600_000) : AttemptResult.Done(200, 10));
        rig.Create("poison", 1_000);
        CreateMany(rig, 20, 2_000);
        rig.RunTo(3_600_000);
        Assert.Single(rig.Arrivals);

        for (var at = 3_610_000; at < 8_000_000; at += 100_000)
        {
            CreateMany(rig, 20, at, at + "-");
            rig.RunTo(at + 1_000);
            Assert.Equal(20, CountOf(rig, 20, JobState.Delivered, at + "-"));
        }

        Assert.Equal(20, CountOf(rig, 20, JobState.Delivered));
        Assert.Equal(3, rig.Arrivals.Count(arrival => arrival.Job == "poison"));
    }

    [Fact]
    public void Many_poisonous_jobs_in_a_row_keep_the_good_ones_behind_them_waiting_for_seconds_only()
    {
        var rig = ARig(1);
        for (var i = 0; i < 160; i++)
        {
            rig.Create((i < 60 ? "bad" : "good") + i, i < 60 ? 1_000 : 2_000);
        }

        rig.Recipient = send => send.Key.Id.StartsWith("bad", StringComparison.Ordinal)
            ? (5, AttemptResult.Refused(AttemptVerdict.Retry, 500, 5))
            : (5, AttemptResult.Done(200, 5));
        rig.RunTo(15_000);

        Assert.Equal(100, rig.Arrivals.Count(arrival => arrival.Job.StartsWith("good", StringComparison.Ordinal)));
    }

    [Fact]
    public void After_a_hold_the_recipient_gets_a_few_jobs_at_first()
    {
        var rig = ARig(1);
        var (open, most) = (0, new SortedDictionary<long, int>());
        rig.Recipient = _ =>
        {
            open++;
            rig.At(rig.Now + 100, () => open--);
            most[rig.Now / 100] = Math.Max(most.GetValueOrDefault(rig.Now / 100), open);
            return (100, rig.Now < 10_000 ? Throttled(10_000) : AttemptResult.Done(200, 100));
        };
        CreateMany(rig, 1_000, 1_000);

        rig.RunTo(20_000);

        var after = most.Where(pair => pair.Key > 50).Select(pair => pair.Value).ToList();
        Assert.Equal(1, after[0]);
        Assert.All(after.Zip(after.Skip(1)), pair => Assert.True(pair.Second <= (pair.First * 2) + 1));
        Assert.True(after.Max() > 64);
    }

    [Fact]
    public void Another_address_is_tried_at_once_though_the_old_one_asked_for_a_day()
    {
        var rig = ARig(1);
        rig.Recipient = send => (5, send.Route.WebhookUrl.EndsWith("/new", StringComparison.Ordinal)
            ? AttemptResult.Done(200, 5)
            : Throttled(86_400_000));
        CreateMany(rig, 5, 1_000);
        rig.Create("next", 3_000);
        rig.RunTo(4_000);
        Assert.Equal(JobState.Scheduled, rig.View("next").State);

        rig.PutRoute("r", route => route with { WebhookUrl = "http://recipient/new" });
        rig.RunTo(4_100);

        Assert.Equal(JobState.Delivered, rig.View("next").State);
    }

    internal static AttemptResult Throttled(long retryAfterMs) =>
        AttemptResult.Refused(AttemptVerdict.HoldRoute, 429, 5, retryAfterMs);

    private static AttemptResult Refused(int status) => AttemptResult.Refused(
        status == 503 ? AttemptVerdict.HoldRoute : AttemptVerdict.Retry, (ushort)status, 5);

    private static TriggerRig ARig(ulong seed)
    {
        var rig = new TriggerRig(seed);
        rig.PutRoute("r", static route => route with { BackoffInitialMs = 1_000, BackoffMaxMs = 600_000 });
        rig.RunTo(1);
        rig.Elect(0);
        rig.RunTo(100);
        return rig;
    }

    private static void CreateMany(TriggerRig rig, int count, long at, string name = "j")
    {
        for (var i = 0; i < count; i++)
        {
            rig.Create(name + i, at);
        }
    }

    private static int CountOf(TriggerRig rig, int count, JobState state, string name = "j") =>
        Enumerable.Range(0, count).Count(i => rig.View(name + i).State == state);

    private static void RunAll(TriggerRig[] rigs, long until)
    {
        for (var at = rigs[0].Now + 1; at <= until; at++)
        {
            foreach (var rig in rigs)
            {
                rig.RunTo(at);
            }
        }
    }
}
