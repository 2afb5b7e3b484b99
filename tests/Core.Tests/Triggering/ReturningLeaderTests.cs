using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Triggering;

/// <summary>Node 0 has an open request. The leadership moves to node 1, which gives up on that attempt, and then
/// returns to node 0.</summary>
public sealed class ReturningLeaderTests
{
    private const long ResponseAt = 6_000;

    [Theory]
    [InlineData(DeliveryMode.AtLeastOnce)]
    [InlineData(DeliveryMode.AtMostOnce)]
    public void The_request_of_a_cancelled_job_keeps_its_slot_until_it_ends(DeliveryMode mode)
    {
        var rig = ARigWithAnOpenRequest(mode, concurrency: 1);
        rig.Create("next", 2_500);

        // Node 1 loses the leadership before it commits its outcome, so it forwards the outcome to node 0.
        rig.Cancel("open");
        LetNode1ProposeUnknown(rig);
        rig.Elect(0);
        rig.RunTo(12_000);

        Assert.Equal(JobState.Cancelled, rig.View("open").State);
        Assert.InRange(Assert.Single(rig.Arrivals, arrival => arrival.Job == "next").At, ResponseAt, ResponseAt + 100);
        TriggerEngineTests.AssertAllSlotsFree(rig);
    }

    [Fact]
    public void The_response_corrects_an_unknown_job()
    {
        var rig = ARigWithAnOpenRequest(DeliveryMode.AtMostOnce);
        ReelectNode0WithJobUnknown(rig);

        rig.RunTo(ResponseAt + 100);

        Assert.Equal(JobState.Delivered, rig.View("open").State);
        TriggerEngineTests.AssertAllSlotsFree(rig);
    }

    [Fact]
    public void The_response_corrects_an_unknown_job_after_a_second_loss_of_the_leadership()
    {
        var rig = ARigWithAnOpenRequest(DeliveryMode.AtMostOnce);
        ReelectNode0WithJobUnknown(rig);

        rig.Elect(2);
        rig.RunTo(ResponseAt + 100);

        Assert.Equal(JobState.Delivered, rig.View("open").State);
        TriggerEngineTests.AssertAllSlotsFree(rig);
    }

    [Fact]
    public void A_scan_finds_a_redriven_job_while_its_earlier_request_is_open()
    {
        var rig = ARigWithAnOpenRequest(DeliveryMode.AtMostOnce);
        ReelectNode0WithJobUnknown(rig);
        rig.IsEffectLost = effect => effect.Kind == JobEffectKind.Armed;

        rig.Do(new JobRequest { Kind = JobRequestKind.Redrive, Key = TriggerRig.Key("open") });
        rig.RunTo(ResponseAt - 1);

        Assert.Equal([1, 2], rig.Arrivals.Select(arrival => arrival.Attempt));
    }

    [Fact]
    public void A_response_whose_proposal_is_refused_corrects_an_unknown_job()
    {
        var rig = ARigWithAnOpenRequest(DeliveryMode.AtMostOnce);
        rig.RunTo(ResponseAt - 500);
        LetNode1ProposeUnknown(rig);
        rig.IsRefused = () => true;

        // Node 1's outcome arrives only after the response.
        rig.IsForwardLost = () => rig.Now < ResponseAt + 100;

        rig.Elect(0);
        rig.RunTo(ResponseAt + 1_000);

        Assert.Equal(JobState.Delivered, rig.View("open").State);
        TriggerEngineTests.AssertAllSlotsFree(rig);
    }

    [Fact]
    public void A_response_that_precedes_the_reelection_corrects_an_unknown_job()
    {
        var rig = ARigWithAnOpenRequest(DeliveryMode.AtMostOnce);
        rig.IsForwardLost = () => rig.Leader != rig.Nodes[0];
        rig.ElectUnheard(1, toldAfterMs: 1_000);
        rig.RunTo(ResponseAt + 100);
        Assert.Equal(JobState.Unknown, rig.View("open").State);

        rig.Elect(0);
        rig.RunTo(ResponseAt + 1_000);

        Assert.Equal(JobState.Delivered, rig.View("open").State);
    }

    /// <summary>Returns a rig at 2 s. Node 0 has sent the job "open" at 1 s, and each response takes 5 s.</summary>
    private static TriggerRig ARigWithAnOpenRequest(DeliveryMode mode, int concurrency = 0)
    {
        var rig = TriggerEngineTests.ARig();
        rig.PutRoute("r", route => route with { TimeoutMs = 60_000, Concurrency = concurrency });
        rig.Recipient = _ => (5_000, AttemptResult.Done(200, 5_000));
        rig.Create("open", 1_000, change: job => job.With(mode: mode));
        rig.RunTo(2_000);
        return rig;
    }

    /// <summary>Elects node 1 and then node 0, and runs until node 1's forwarded outcome is applied.</summary>
    private static void ReelectNode0WithJobUnknown(TriggerRig rig)
    {
        LetNode1ProposeUnknown(rig);
        rig.Elect(0);
        rig.RunTo(rig.Now + 10);
        Assert.Equal(JobState.Unknown, rig.View("open").State);
    }

    /// <summary>Node 0 does not notice the election, so it does not report its open request. Node 1 waits for that
    /// report in vain, and proposes the outcome "unknown", or "abandon" for a cancelled job. The method returns before
    /// that is committed.</summary>
    private static void LetNode1ProposeUnknown(TriggerRig rig)
    {
        const int CommitMs = 50;
        rig.CommitMs = () => CommitMs;
        rig.Elect(1, isOldToldAtOnce: false);
        rig.RunTo(rig.Now + new TriggerOptions().InheritGraceMs + (CommitMs / 2));
    }
}
