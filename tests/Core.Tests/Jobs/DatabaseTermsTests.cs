using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>A vnode keeps and refuses jobs by the terms of their databases.</summary>
public sealed class DatabaseTermsTests
{
    private const long DayMs = 24 * 3_600_000L;
    private readonly AVnode _vnode = new();

    [Fact]
    public void A_job_stays_as_long_as_its_database_says_for_reads_and_merges_alike()
    {
        Cancel("usual", default);
        Cancel("short", new DatabaseTerms(-DayMs + 60_000, 0));
        Cancel("long", new DatabaseTerms(DayMs, 0));

        AdvanceBy(60_000);
        Assert.NotNull(_vnode.Get("short"));
        AdvanceBy(120_000);
        Assert.Equal((true, false, true), Present());
        AdvanceBy(DayMs);
        Assert.Equal((false, false, true), Present());
        _vnode.Purge();
        _vnode.Restart();
        Assert.Equal((false, false, true), Present());
        AdvanceBy(DayMs + 3_600_000);

        Assert.Equal((false, false, false), Present());
        Assert.Equal(default, _vnode.Machine.UseOf("shop"u8));
    }

    [Fact]
    public void A_retention_that_is_over_at_once_leaves_no_count_behind()
    {
        AdvanceBy(DayMs);
        Cancel("a", new DatabaseTerms(-100 * DayMs, 0));

        AdvanceBy(DayMs);

        Assert.Equal(0, _vnode.Machine.FinishedCount);
    }

    [Fact]
    public void A_full_database_takes_no_new_job_but_changes_those_that_it_has()
    {
        var full = new DatabaseTerms(0, 0, ErrorCode.DatabaseJobsFull);
        _vnode.Create("a", delayMs: 5_000);

        Assert.Equal(ErrorCode.DatabaseJobsFull, _vnode.Apply(_vnode.CreateOf("b") with { Terms = full }).Code);
        Assert.True(_vnode.Apply(_vnode.UpsertOf("a", delayMs: 9_000) with { Terms = full }).IsOk);
        Assert.Null(_vnode.Get("b"));
    }

    [Theory]
    [InlineData(1, ErrorCode.None, ErrorCode.None)]
    [InlineData(2, ErrorCode.DatabaseBytesFull, ErrorCode.DatabaseJobsFull)]
    public void Only_level_2_refuses_a_larger_job_and_a_redrive(ushort level, ErrorCode put, ErrorCode redrive)
    {
        _vnode.Level = new FeatureLevel(level);
        _vnode.Create("a", delayMs: 5_000);
        _vnode.Create("dead");
        _vnode.OnVersion(JobCommandKind.RouteGone, "dead");
        var larger = _vnode.UpsertOf("a") with { Content = _vnode.CreateOf("a", meta: "mm").Content };

        var answers = _vnode.ApplyAll(
            larger with { Terms = new(0, 0, ErrorCode.DatabaseBytesFull) },
            _vnode.AskOf(JobCommandKind.Redrive, "dead") with { Terms = new(0, 0, ErrorCode.DatabaseJobsFull) });

        Assert.Equal((put, redrive), (answers[0].Code, answers[1].Code));
    }

    [Fact]
    public void Uses_are_counted_by_database_and_survive_a_restart()
    {
        _vnode.Create("a", delayMs: 5_000);
        _vnode.Create("b", delayMs: 5_000);
        _vnode.Ask(JobCommandKind.Cancel, "b");
        var use = _vnode.Machine.UseOf("shop"u8);

        _vnode.Restart();

        Assert.Equal((1L, _vnode.Machine.RowBytes), (use.Jobs, use.Bytes));
        Assert.Equal(use, _vnode.Machine.UseOf("shop"u8));
        Assert.Equal(default, _vnode.Machine.UseOf("sho"u8));
    }

    private void Cancel(string id, DatabaseTerms terms)
    {
        _vnode.Create(id, delayMs: 5_000);
        Assert.True(_vnode.Apply(_vnode.AskOf(JobCommandKind.Cancel, id) with { Terms = terms }).IsOk);
    }

    /// <summary>Moves the time, and the floors as a leader does.</summary>
    private void AdvanceBy(long ms)
    {
        const int StepMs = 600_000;
        for (var leftMs = ms; leftMs > 0; leftMs -= StepMs)
        {
            _vnode.Now += Math.Min(leftMs, StepMs);
            _vnode.AdvanceFinishedFloor(_vnode.Now - DayMs, _vnode.Now - (7 * DayMs));
        }
    }

    private (bool Usual, bool Short, bool Long) Present() =>
        (_vnode.Get("usual") is not null, _vnode.Get("short") is not null, _vnode.Get("long") is not null);
}
