namespace TimeMachine.Core.Tests.Clocks;

public sealed class CadenceTests
{
    [Theory]
    [InlineData(1_000, 50)]
    [InlineData(1_020, 30)]
    [InlineData(1_048, 2)]
    [InlineData(1_049, 50)]
    public void Work_repeats_at_the_next_multiple_unless_rounding_has_hidden_that_it_is_now(long dueMs, long waitMs) =>
        Assert.Equal(new MonoMs(7 + waitMs), Cadence.Next(new MonoMs(7), new UnixMs(dueMs), periodMs: 50));

    [Fact]
    public void No_reading_of_the_due_clock_prolongs_a_period() => Assert.All(
        Enumerable.Range(-100, 200),
        dueMs => Assert.InRange(Cadence.Next(default, new UnixMs(dueMs), periodMs: 50).Value, 1, 50));
}
