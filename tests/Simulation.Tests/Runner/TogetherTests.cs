using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;
using TimeMachine.Simulation.Together;

namespace TimeMachine.Simulation.Tests.Runner;

public sealed class TogetherTests
{
    private static readonly Lazy<RunResult> FirstSeed = new(() => SeedRunner.RunOne(1, new TogetherSetup()));

    [Fact]
    public void All_features_keep_their_promises_together()
    {
        var lines = new List<string>();

        var totals = new SeedRunner(() => new TogetherSetup(), 2, lines.Add).Run(2, 5, double.MaxValue);
        totals.Add(FirstSeed.Value, busySeconds: 0);

        Assert.Empty(FirstSeed.Value.Violations);
        Assert.True(totals.Violations.Count == 0, string.Join('\n', lines));
        Assert.All(
            CounterCatalog.All.Where(counter => counter.Name.StartsWith("judged: together-", StringComparison.Ordinal)),
            counter => Assert.True(totals.Counters[counter] > 0, counter.Name));
    }

    [Fact, Extended]
    public void A_seed_runs_alike_each_time()
    {
        var again = SeedRunner.RunOne(1, new TogetherSetup());

        Assert.Equal(FirstSeed.Value.TraceHash, again.TraceHash);
    }

    [Theory]
    [InlineData(499, true)]
    [InlineData(500, false)]
    public void Only_a_large_run_fails_for_a_pair_that_never_met(int runCount, bool isGood)
    {
        var totals = new RunTotals();
        for (var i = 0; i < runCount; i++)
        {
            totals.Add(FirstSeed.Value, busySeconds: 1);
        }

        var report = new ReportTable(totals, wallSeconds: 1, isOrdinary: false);

        Assert.Contains(report.Lines(), line => line.StartsWith("never met: ", StringComparison.Ordinal));
        Assert.Equal(isGood, report.IsGood);
    }
}
