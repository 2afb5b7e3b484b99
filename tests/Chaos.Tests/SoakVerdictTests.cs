using TimeMachine.Chaos.Soak;

namespace TimeMachine.Chaos.Tests;

public sealed class SoakVerdictTests
{
    private static readonly SoakSample Usual = new(500, 400, 100, 512, 10);
    private static readonly SoakSample High = new(5_000, 4_000, 1_000, 2_048, 900);

    [Fact]
    public async Task Growth_in_the_first_half_is_allowed() =>
        Assert.Equal("OK", await JudgeAsync(static minute => minute < 60 ? Usual : High));

    [Fact]
    public async Task The_peaks_of_faults_are_not_growth() =>
        Assert.Equal("OK", await JudgeAsync(static minute => minute >= 90 && minute % 5 < 2 ? High : Usual));

    [Fact]
    public async Task Steady_growth_of_each_quantity_fails()
    {
        Assert.Equal("FAILED: memory (MiB) grew", await JudgeAsync(i => Usual with { MemoryMib = 300 + (3 * i) }));
        Assert.Equal("FAILED: descriptors grew", await JudgeAsync(i => Usual with { DescriptorCount = 400 + (2 * i) }));
        Assert.Equal("FAILED: job stores (MiB) grew", await JudgeAsync(i => Usual with { StoreMib = i }));
        Assert.Equal("FAILED: log (MiB) grew", await JudgeAsync(i => Usual with { LogMib = 512 + (3 * i) }));
    }

    [Theory]
    [InlineData(566, "OK")]
    [InlineData(567, "FAILED: memory (MiB) grew")]
    public async Task A_quantity_may_rise_by_its_tolerance(int lastMib, string verdict) =>
        Assert.Equal(verdict, await JudgeAsync(minute => minute < 90 ? Usual : Usual with { MemoryMib = lastMib }));

    [Fact]
    public async Task Too_few_samples_fail() => Assert.Contains("too few", await JudgeAsync(_ => Usual, count: 7));

    [Fact]
    public void The_ledger_forgets_a_job_that_has_arrived_and_counts_its_repeat()
    {
        var ledger = new SoakLedger();
        ledger.Expect("a", 100);

        ledger.NoteArrival("a", 100, nowMs: 100);
        ledger.NoteArrival("a", 100, nowMs: 900);

        Assert.Empty(ledger.Broken());
        Assert.Equal((0, 1L, 1L), (ledger.OpenCount, ledger.ArrivedCount, ledger.RepeatCount));
        Assert.Equal((1, 0), (ledger.TakeLateness().Count, ledger.TakeLateness().Count));
    }

    [Fact]
    public void The_ledger_reports_early_and_lost_jobs()
    {
        var ledger = new SoakLedger();
        ledger.Expect("a", 100);
        ledger.Expect("b", 100);
        ledger.Expect("later", 200);

        ledger.NoteArrival("a", statedMs: 50, nowMs: 99);
        ledger.NoteArrival("unexpected", statedMs: 9_000, nowMs: 99);
        ledger.GiveUp(200);

        Assert.Equal(
            ["2 jobs were early, for example a (by 1 ms)", "1 jobs were lost, for example b"], ledger.Broken());
        Assert.Equal(1, ledger.OpenCount);
    }

    private static async Task<string> JudgeAsync(Func<int, SoakSample> sampleAt, int count = 120)
    {
        var report = new Report(SoakRun.Name);
        using var output = new StringWriter();
        Flatness.Judge([.. Enumerable.Range(0, count).Select(sampleAt)], report);
        await report.WriteAsync(output);
        return output.ToString().Trim().Split('\n')[^1].Trim();
    }
}
