using TimeMachine.Benchmarks;
using TimeMachine.Client;

namespace TimeMachine.Chaos.Tests;

/// <summary>Chaos runs judge loss, earliness and repeats. The benchmark judges their speed.</summary>
public sealed class VerdictTests
{
    [Theory]
    [InlineData(1_000L, "OK")]
    [InlineData(9_000_000L, "OK")]
    [InlineData(998L, "FAILED: jobs came early")]
    [InlineData(null, "FAILED: jobs were lost")]
    public async Task A_job_may_be_late_but_neither_early_nor_lost(long? arrivalMs, string verdict)
    {
        var ledger = new Ledger(new RunClock());
        ledger.NoteAsked("a", triggerMs: 1_000);
        ledger.NoteAccepted("a");
        if (arrivalMs is { } atMs)
        {
            ledger.NoteArrival("a", atMs);
        }

        var lines = await WriteAsync(report => Verdict.JudgeFirstRequests(ledger, report));

        Assert.Equal(verdict, lines[^1].Trim());
    }

    [Theory]
    [InlineData("leader_lost", 1, true)]
    [InlineData("timeout", 1, true)]
    [InlineData("leader_lost", 2, false)]
    [InlineData("broken", 1, false)]
    [InlineData(null, 1, false)]
    public void Each_repeat_needs_an_attempt_without_a_response(string? error, int repeatCount, bool isAllowed)
    {
        JobAttempt[] history = [new(1, default, default, Error: error), new(2, default, default, Status: 204)];

        Assert.Equal(isAllowed, Repeats.AfterNoResponse.Allows(history, repeatCount));
    }

    [Theory]
    [InlineData(500, 3, true)]
    [InlineData(501, 3, false)]
    [InlineData(5_000, 1_000, true)]
    [InlineData(5_001, 1_000, false)]
    public async Task The_benchmark_judges_the_ratio_that_a_run_has_printed(int disturbedMs, int calmMs, bool isMet)
    {
        var limit = new FaultLimit(Slowdown.Latest, RatioMax: 5, CalmMin: 100);
        var lines = await WriteAsync(report => report.Compare($"{Slowdown.Latest} at first", disturbedMs, calmMs));

        var rows = limit.Judge("run", lines.Select(Slowdown.Find).OfType<Slowdown>());

        Assert.Equal("OK", lines[^1].Trim());
        Assert.Contains($"| {disturbedMs} | {calmMs} |", Assert.Single(rows).Text);
        Assert.Equal(isMet, rows[0].IsMet);
    }

    [Fact]
    public void A_limit_whose_figure_is_missing_is_not_met() =>
        Assert.False(Assert.Single(FaultLimit.All[0].Judge("run", [new("other", 1, 1)])).IsMet);

    [Fact]
    public void Each_limit_names_chaos_runs() =>
        Assert.Empty(FaultLimit.All.SelectMany(static limit => limit.Runs).Except(Runs.All.Keys));

    private static async Task<string[]> WriteAsync(Action<Report> judge)
    {
        var report = new Report("run");
        using var output = new StringWriter();
        judge(report);
        await report.WriteAsync(output);
        return output.ToString().Trim().Split(Environment.NewLine);
    }
}
