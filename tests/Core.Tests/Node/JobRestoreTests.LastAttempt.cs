using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Tests.Node;

/// <content>The last attempt of a finished job.</content>
public sealed partial class JobRestoreTests
{
    [Theory]
    [InlineData(4, 0, null)]
    [InlineData(5, 0, 12)]
    [InlineData(5, Hour, 12)]
    public void A_delivered_job_keeps_its_last_attempt_at_its_level(ushort level, long aheadMs, int? durationMs)
    {
        _old.Now += aheadMs;
        _old.Create("a");
        _old.Resolve("a", _old.Claim("a"), OutcomeKind.Complete);
        _new.Now += 1;
        _new.Level = new FeatureLevel(level);

        Restore(PlanOf(_old) with { Level = _new.Level });

        Assert.Equal(durationMs, _new.Get("a")!.LastAttempt?.DurationMs);
    }
}
