using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Months;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Tests.Runner;

[Extended]
public sealed class MonthsTests
{
    [Fact]
    public void Jobs_outlast_months_in_which_every_replica_of_their_vnode_is_damaged()
    {
        var result = SeedRunner.RunOne(1, new MonthsSetup());

        Assert.Empty(result.Violations);
        Assert.True(result.VirtualUs >= 180 * TimeSpan.MicrosecondsPerDay);
        Assert.True(CountOf("bits flipped in cold files") >= 3);
        Assert.Equal(120, CountOf("jobs that arrived after months"));

        long CountOf(string name) => result.Counters[CounterCatalog.All.Single(counter => counter.Name == name)];
    }

    [Fact]
    public void Erasures_end_in_time_although_checkpoints_are_slow()
    {
        const ulong SeedWithSlowCheckpoints = 2027170029;

        var result = SeedRunner.RunOne(SeedWithSlowCheckpoints, new MonthsSetup());

        Assert.Empty(result.Violations);
    }
}
