using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Triggering;

/// <content>Changes of leaders while attempts are under way.</content>
public sealed partial class TriggerEngineTests
{
    [Theory]
    [InlineData(DeliveryMode.AtLeastOnce)]
    [InlineData(DeliveryMode.AtMostOnce)]
    public void A_change_of_leaders_repeats_no_attempt_that_the_old_one_still_makes(DeliveryMode mode)
    {
        var rig = ARig();
        rig.PutRoute("r", route => route with { TimeoutMs = 60_000 });
        rig.Recipient = _ => (20_000, AttemptResult.Done(200, 20_000));
        rig.Create("a", 1_000, change: job => job.With(mode: mode));
        rig.At(2_000, () => rig.Elect(1));
        rig.At(9_000, () => rig.Elect(2));

        rig.RunTo(21_100);

        Assert.Single(rig.Arrivals);
        Assert.Equal((JobState.Delivered, 1), (rig.View("a").State, rig.View("a").AttemptCount));
    }

    [Theory]
    [InlineData(DeliveryMode.AtLeastOnce, 2_000)]
    [InlineData(DeliveryMode.AtLeastOnce, 3_000)]
    [InlineData(DeliveryMode.AtMostOnce, 3_000)]
    public void A_job_that_is_cancelled_after_a_change_of_leaders_ends_only_with_its_request(
        DeliveryMode mode, long cancelAt)
    {
        var rig = ARig();
        rig.Recipient = _ => (4_000, AttemptResult.Done(200, 4_000));
        rig.Create("a", 1_000, change: job => job.With(mode: mode));
        rig.At(2_000, () => rig.Elect(1));
        rig.At(cancelAt, () => rig.Cancel("a"));

        rig.RunTo(4_900);
        Assert.Equal(JobState.Claimed, rig.View("a").State);

        rig.RunTo(5_100);
        Assert.Equal(JobState.Delivered, rig.View("a").State);
        Assert.Single(rig.Arrivals);
        AssertAllSlotsFree(rig);
    }

    [Fact]
    public void A_change_of_leaders_beside_a_silent_recipient_delays_no_other_route()
    {
        var rig = ARig();
        rig.PutRoute("silent", route => route with { TimeoutMs = 60_000 });
        rig.Recipient = send => send.Route.Key.Id == "silent" ? null : (300, AttemptResult.Done(200, 300));
        for (var i = 0; i < 100; i++)
        {
            rig.Create("silent" + i, 1_000 + (i * 50), "silent");
            rig.Create("good" + i, 1_000 + (i * 50));
        }

        rig.At(3_000, () => rig.Elect(1));
        rig.RunTo(8_000);

        var good = rig.Arrivals.Where(arrival => arrival.Job.StartsWith("good", StringComparison.Ordinal)).ToList();
        Assert.Equal(100, good.Count);
        Assert.All(good, arrival => Assert.InRange(arrival.At - arrival.TriggerAt, 0, 150));
    }
}
