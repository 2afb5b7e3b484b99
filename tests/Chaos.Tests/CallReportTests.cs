using TimeMachine.Benchmarks;
using TimeMachine.Benchmarks.Calls;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Timers;

namespace TimeMachine.Chaos.Tests;

public sealed class CallReportTests
{
    [Theory]
    [InlineData(29, "MISSED")]
    [InlineData(30, "met")]
    [InlineData(100, "goal")]
    public void The_median_of_the_rounds_is_judged(double middle, string verdict) =>
        Assert.Equal(verdict, Ratio.Of("x", ResultOf(1, middle, 900), ResultOf(10, 10, 10), (3, 10)).Verdict);

    [Fact]
    public void A_failed_call_or_a_skipped_peer_meets_no_goal()
    {
        var failed = ResultOf(100);
        failed.Problems.Add("the application has ended");

        Assert.Equal("not measured", Ratio.Of("x", failed, ResultOf(1), (3, 10)).Verdict);
        Assert.Equal("not measured", Ratio.Of("x", ResultOf(100), ResultOf(), (3, 10)).Verdict);
    }

    [Fact]
    public void A_name_stands_for_one_measurement()
    {
        var rows = CallRows.All.SelectMany(row => new[] { row, row.Against! });

        Assert.All(rows.GroupBy(row => row.Name), named => Assert.Single(named.DistinctBy(row => row.Count)));
    }

    [Theory]
    [InlineData("required,python/", true)]
    [InlineData("first-seconds", true)]
    [InlineData("outbox,unknown", false)]
    public void Each_selector_must_have_a_row(string selectors, bool isAccepted) => Assert.Equal(
        isAccepted, CallsBenchmark.Accepts(TimerOptions.Parse(["--rows", selectors], CallsBenchmark.Defaults)!));

    private static WorkloadResult ResultOf(params double[] values)
    {
        var result = new WorkloadResult("row");
        Array.ForEach(values, value => result.Add("x", value));
        return result;
    }
}
