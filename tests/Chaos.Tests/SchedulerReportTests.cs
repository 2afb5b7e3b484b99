using System.Xml.Linq;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Schedulers;

namespace TimeMachine.Chaos.Tests;

public sealed class SchedulerReportTests
{
    [Fact]
    public void Early_and_missing_jobs_count_in_the_lateness()
    {
        var startsUs = new Dictionary<long, long> { [7] = 900_000, [8] = 1_105_000, [9] = 1_900_000 };

        var jobs = new DueSeries(First: 7, Count: 4, FirstDueMs: 1_000, GapMs: 100, startsUs);

        Assert.Equal(-100, jobs.LatenessMsAt(25));
        Assert.Equal(5, jobs.LatenessMsAt(50));
        Assert.Equal(double.PositiveInfinity, jobs.LatenessMsAt(99));
        Assert.Equal(1, jobs.EarlyCount);
        Assert.Equal(3, jobs.StartsPerSecond);
        Assert.Equal(1_300, jobs.WorstDueMs);
    }

    [Fact]
    public void A_round_that_fell_behind_counts_in_the_table_and_the_picture()
    {
        WorkloadResult[] results =
        [
            ResultOf("a", 1, 2, double.PositiveInfinity),
            ResultOf("b", 1, double.PositiveInfinity, double.PositiveInfinity),
            ResultOf("c", -30),
            ResultOf("d"),
        ];

        var table = SchedulersBenchmark.TableOf(results);
        var picture = XElement.Parse(BarChart.Draw(results, waitingCount: 1));

        Assert.EndsWith("| 2 | fell behind | 30 early | not measured |\n", table, StringComparison.Ordinal);
        var panel = picture.Elements().Single(part => part.Value.Contains("fell behind", StringComparison.Ordinal));
        Assert.Equal([210, 210, 0, 0], panel.Elements().Attributes("width").Select(width => (int)width));
    }

    private static WorkloadResult ResultOf(string name, params double[] rounds)
    {
        var result = new WorkloadResult(name);
        Array.ForEach(rounds, value => result.AddUnbounded(Rows.Lateness(100, 99), value));
        return result;
    }
}
