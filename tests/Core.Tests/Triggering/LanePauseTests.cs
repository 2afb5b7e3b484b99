using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Triggering;

/// <summary>The recipient refuses the first request of a lane with two slots, and asks for an hour's pause.</summary>
public sealed class LanePauseTests
{
    private const string Refused = "{k}refused";
    private const int HourMs = 3_600_000;
    private readonly TriggerRig _rig = new();

    public LanePauseTests()
    {
        _rig.PutRoute("r");
        _rig.RunTo(10);
        _rig.Elect(0);
        _rig.StepMs = 5;
        _rig.Recipient = _ => (5, _rig.Now < 1_000 ? RouteHoldTests.Throttled(HourMs) : AttemptResult.Done(200, 5));
        Create(Refused, at: 100);
        Create("{k}next", at: 2_000);
        _rig.RunTo(10_000);
    }

    [Fact]
    public void The_other_jobs_of_the_lane_wait_too() => Assert.Equal(Refused, Assert.Single(_rig.Arrivals).Job);

    [Fact]
    public void Running_the_refused_job_ends_the_pause()
    {
        Assert.True(_rig.Do(new JobRequest { Kind = JobRequestKind.RunNow, Key = TriggerRig.Key(Refused) }).IsOk);
        _rig.RunTo(12_000);

        Assert.Equal(JobState.Delivered, _rig.View(Refused).State);
        Assert.Equal(JobState.Delivered, _rig.View("{k}next").State);
    }

    private void Create(string id, long at) =>
        _rig.Create(id, at, change: job => job with { Content = job.Content with { Lane = new LaneTerms(2) } });
}
