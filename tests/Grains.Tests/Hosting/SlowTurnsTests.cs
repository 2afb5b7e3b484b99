using TimeMachine.Core.Loop;
using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Tests.Hosting;

public sealed class SlowTurnsTests
{
    [Theory]
    [InlineData(1, 1, 3, 0, "")]
    [InlineData(0, 0, 1, 50, "")]
    [InlineData(1, 1, 4, 0, "Apply 1 6")]
    [InlineData(9, 1, 4, 6, "Wakeup 1 14")]
    [InlineData(0, 8, 4, 0, "Inputs 1 12")]
    [InlineData(0, 8, 4, 6, "Collection 1 12")]
    public void A_turn_of_more_than_5_ms_counts_for_its_longest_part(
        int lateMs, int inputsMs, int applyMs, int pausedMs, string expected)
    {
        var turns = new SlowTurns();

        turns.Add(lateMs, inputsMs, new TurnTimes(0, applyMs, 0, 0), pausedMs);

        var counted = Enum.GetValues<SlowCause>().Where(cause => turns.CountOf(cause) > 0)
            .Select(cause => $"{cause} {turns.CountOf(cause)} {turns.MsOf(cause)}");
        Assert.Equal(expected, string.Concat(counted));
    }
}
