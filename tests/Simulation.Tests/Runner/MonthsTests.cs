using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Months;
using TimeMachine.Simulation.Nodes;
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
        Assert.True(CountOf("judged: forget-early") > 0);
        Assert.True(CountOf("judged: forget-late") > 0);
        Assert.True(CountOf("command ForgetLeftovers") > 0);

        long CountOf(string name) => result.Counters[CounterCatalog.All.Single(counter => counter.Name == name)];
    }

    [Fact]
    public void Any_thousand_ordinary_seeds_include_one_that_spans_months()
    {
        var setup = new NodeSetup();

        var seeds = Enumerable.Range(1, 5_000).Where(seed => setup.ForSeed((ulong)seed) is MonthsSetup).ToList();

        Assert.InRange(seeds.Zip(seeds.Skip(1)).Max(pair => pair.Second - pair.First), 1, ReportTable.SeedsForReach);
    }

    [Fact]
    public void Erasures_end_in_time_although_checkpoints_are_slow()
    {
        const ulong SeedWithSlowCheckpoints = 2027170029;

        var result = SeedRunner.RunOne(SeedWithSlowCheckpoints, new MonthsSetup());

        Assert.Empty(result.Violations);
    }
}
