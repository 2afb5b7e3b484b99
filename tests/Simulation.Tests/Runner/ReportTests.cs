using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Tests.Runner;

public sealed class ReportTests
{
    public ReportTests() => CounterCatalog.LoadFrom(typeof(SimRun).Assembly);

    [Theory]
    [InlineData(CounterKind.Fault, false)]
    [InlineData(CounterKind.Executed, false)]
    [InlineData(CounterKind.Judged, false)]
    [InlineData(CounterKind.Reach, true)]
    public void A_large_run_may_miss_only_an_interesting_state(CounterKind missed, bool isGood)
    {
        var report = ReportWithout(missed, ReportTable.SeedsForReach);

        Assert.Contains(report.NeverReached, counter => counter.Kind == missed);
        Assert.Equal(isGood, report.IsGood);
    }

    [Fact]
    public void A_small_run_may_miss_a_rule() =>
        Assert.True(ReportWithout(CounterKind.Judged, ReportTable.SeedsForReach - 1).IsGood);

    [Fact]
    public void The_checkers_have_at_most_fifteen_excuses() => Assert.InRange(
        CounterCatalog.All.Count(counter => counter.Name.StartsWith("excused: ", StringComparison.Ordinal)), 1, 15);

    private static ReportTable ReportWithout(CounterKind missed, int seedCount)
    {
        var counters = new CounterValues();
        foreach (var counter in CounterCatalog.All.Where(counter => counter.Kind != missed))
        {
            counters.Add(counter);
        }

        var totals = new RunTotals();
        for (var i = 0; i < seedCount; i++)
        {
            totals.Add(new RunResult(Seed: 1, EventCount: 0, VirtualUs: 0, TraceHash: 0, counters, []), busySeconds: 1);
        }

        return new ReportTable(totals, wallSeconds: 1);
    }
}
