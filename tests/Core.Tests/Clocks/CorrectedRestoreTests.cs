using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Tests.Jobs;
using static TimeMachine.Core.Tests.Clocks.CorrectionSteps;

namespace TimeMachine.Core.Tests.Clocks;

/// <summary>A job waits for its next attempt, and is restored under another clock. Hours count from its trigger time.
/// </summary>
public sealed class CorrectedRestoreTests
{
    private const long WaitMs = 15_000;
    private static readonly UnixMs Start = new AVnode().Now;

    [Theory]
    [InlineData(OutcomeKind.Retry)]
    [InlineData(OutcomeKind.Postpone)]
    public void A_wait_from_a_clock_that_was_ahead_begins_again_at_the_restore(OutcomeKind outcome)
    {
        var row = WaitingSince(hour: 120, outcome);

        var due = DueAfterRestore(row, hour: 1, new FeatureLevel(5));

        Assert.Equal(Start + HourMs + WaitMs, due);
    }

    [Theory]
    [InlineData(120, 5)]
    [InlineData(121, 5)]
    [InlineData(-1, 5)]
    [InlineData(1, 4)]
    public void A_wait_stays_under_a_right_clock_before_the_trigger_time_and_at_level_4(int hour, int level)
    {
        var row = WaitingSince(hour: 120, OutcomeKind.Retry);

        Assert.Equal(row.Due, DueAfterRestore(row, hour, new FeatureLevel((byte)level)));
    }

    private static JobRow WaitingSince(int hour, OutcomeKind outcome)
    {
        var vnode = new AVnode();
        vnode.Create("a");
        vnode.Now += hour * HourMs;
        var ended = vnode.OutcomeOf("a", vnode.Claim("a"), outcome);
        vnode.Apply(ended with { Due = ended.At + ended.DurationMs + WaitMs });
        return vnode.Machine.VNode.Jobs.Find(AVnode.Key("a"))! with { ArmedAt = default };
    }

    private static UnixMs DueAfterRestore(JobRow row, int hour, FeatureLevel level)
    {
        var key = AVnode.Key("a");
        var vnode = new AVnode { Now = Start + (hour * HourMs), Level = level };
        var block = new RestoreBlock { NumbersFrom = new(row.LastClaim.Value + 1), Jobs = [(key, row)] };
        Assert.True(vnode.Apply(new RestoreJobs { Time = vnode.Now, Key = key, Block = block.Encode() }).IsOk);
        return vnode.Get("a")!.Due;
    }
}
