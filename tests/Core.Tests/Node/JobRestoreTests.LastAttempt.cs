using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Tests.Node;

/// <content>The last attempt of a finished job.</content>
public sealed partial class JobRestoreTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(Hour)]
    public void A_delivered_job_keeps_its_last_attempt(long aheadMs)
    {
        _old.Now += aheadMs;
        _old.Create("a");
        _old.Resolve("a", _old.Claim("a"), OutcomeKind.Complete);
        _new.Now += 1;

        Restore(PlanOf(_old));

        Assert.Equal(12, _new.Get("a")!.LastAttempt?.DurationMs);
    }
}
