using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Triggering;

/// <summary>When a request without a response times out, beside others that get one.</summary>
public sealed class QueueProgressTests
{
    private const int TimeoutMs = 10_000;
    private const int DueAt = 1_000;

    /// <summary>The time for a commit, and for the steps in which outcomes are proposed.</summary>
    private const int SlackMs = 50;

    [Fact]
    public void A_route_with_a_short_timeout_does_not_erase_the_progress_of_one_with_a_long_timeout()
    {
        var progress = new QueueProgress();
        progress.OnResponse(durationMs: 40_000, timeoutMs: 60_000, new MonoMs(100_000));

        progress.OnResponse(durationMs: 400, TimeoutMs, new MonoMs(115_000));

        Assert.Equal(new MonoMs(100_000), progress.LastMovedAt(writtenAt: new MonoMs(60_000)));
    }

    [Theory]
    [InlineData(5, 10_000)]
    [InlineData(300, 10_000)]
    [InlineData(1_000, 12_000)]
    [InlineData(4_000, 18_000)]
    public void A_request_that_hangs_beside_steady_responses_times_out(int responseMs, int expectedMs)
    {
        var rig = Start(new TriggerOptions(), concurrency: 0, _ => responseMs);
        for (var i = 0; i < 40; i++)
        {
            rig.Create($"job{i}", DueAt + (i * Math.Max(500, responseMs - SlackMs)));
        }

        Assert.InRange(WaitForTimeout(rig), expectedMs - (3 * SlackMs), expectedMs + SlackMs);
    }

    [Theory]
    [InlineData(0, 3_600_000, 34_000)]
    [InlineData(8, 3_600_000, 34_000)]
    [InlineData(0, 15_000, 15_000)]
    public void A_request_times_out_after_the_last_response_of_a_queue_or_at_the_limit(
        int concurrency, int waitMaxMs, int expectedMs)
    {
        var rig = StartQueue(new TriggerOptions { QueueWaitMaxMs = waitMaxMs }, concurrency);

        Assert.InRange(WaitForTimeout(rig), expectedMs, expectedMs + SlackMs);
    }

    [Theory]
    [InlineData(0, 34_000)]
    [InlineData(8, 10_000)]
    public void A_node_without_a_permit_keeps_no_slot_of_a_limited_route_for_longer(int concurrency, int expectedMs)
    {
        var rig = StartQueue(new TriggerOptions(), concurrency);
        rig.At(DueAt + 1_000, () => rig.Leader!.IsConfirming = false);

        Assert.InRange(WaitForTimeout(rig), expectedMs, expectedMs + SlackMs);
    }

    [Theory]
    [InlineData("other", "http://recipient/other", 18_000)]
    [InlineData("other", "http://Recipient?to=/other", 18_000)]
    [InlineData("tenant/other", "http://recipient", 18_000)]
    [InlineData("other", "http://recipient:81/r", 10_000)]
    [InlineData("other", "http://another/r", 10_000)]
    public void The_responses_of_another_route_count_if_it_has_the_same_recipient(string id, string url, int expectedMs)
    {
        var rig = Start(new TriggerOptions(), concurrency: 0, _ => 8_000);
        rig.PutRoute(id, route => route with { WebhookUrl = url });
        rig.Create("job", DueAt, route: id);

        Assert.InRange(WaitForTimeout(rig), expectedMs, expectedMs + SlackMs);
    }

    /// <summary>Three other jobs get their responses after 8, 16 and 24 s.</summary>
    private static TriggerRig StartQueue(TriggerOptions options, int concurrency)
    {
        var rig = Start(options, concurrency, send => 8_000 * (send.Key.Id[0] - '0'));
        foreach (var id in (string[])["1", "2", "3"])
        {
            rig.Create(id, DueAt);
        }

        // The rig has no sender that would ask for them.
        foreach (var at in (int[])[DueAt + TimeoutMs, DueAt + 18_000])
        {
            rig.At(at, () => rig.Arrivals.FindAll(static each => each.Job != "hangs")
                .ForEach(each => Extend(rig, each)));
        }

        return rig;
    }

    private static TriggerRig Start(TriggerOptions options, int concurrency, Func<SendRequest, int> responseMs)
    {
        var rig = new TriggerRig(options: options);
        rig.PutRoute("r", route => route with { Concurrency = concurrency });
        rig.Recipient = send =>
            send.Key.Id == "hangs" ? null : (responseMs(send), AttemptResult.Done(200, responseMs(send)));
        rig.RunTo(10);
        rig.Elect(0);
        rig.Create("hangs", DueAt);
        return rig;
    }

    /// <summary>Acts as the sender of the request that hangs, and returns how long it was open, in ms.</summary>
    private static long WaitForTimeout(TriggerRig rig)
    {
        rig.RunTo(DueAt + 500);
        var arrival = rig.Arrivals.Single(static each => each.Job == "hangs");
        rig.RunTo(arrival.At + TimeoutMs);
        while (Extend(rig, arrival) is > 0 and var moreMs)
        {
            rig.RunTo(rig.Now + moreMs);
        }

        Assert.Empty(rig.View("hangs").Attempts);
        Assert.Single(rig.Arrivals, static each => each.Job == "hangs");
        return rig.Now - arrival.At;
    }

    private static int Extend(TriggerRig rig, Arrival arrival) =>
        rig.Engine.ExtendTimeout(TriggerRig.Group, arrival.Claim, rig.Leader!.Mono(rig.Now));
}
