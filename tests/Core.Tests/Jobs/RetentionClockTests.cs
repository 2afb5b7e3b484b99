using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>Retention after a stop of the cluster, and after a wrong clock.</summary>
public sealed class RetentionClockTests
{
    private const long MinuteMs = 60_000;
    private const long RoundMs = 10 * MinuteMs;
    private const long HourMs = 60 * MinuteMs;
    private const long DayMs = 24 * HourMs;
    private const long YearMs = 365 * DayMs;
    private readonly AVnode _vnode = new();

    private long LagMs => _vnode.Machine.RetentionLagMs(_vnode.Now, DayMs);

    [Theory]
    [InlineData(30 * DayMs)]
    [InlineData(7 * YearMs)]
    public void After_a_stop_or_a_clock_that_was_behind_the_brake_holds_for_two_hours(long gapMs)
    {
        MoveFloors();
        _vnode.Now += gapMs;
        Cancel("new", retentionMs: MinuteMs);

        Run(2 * HourMs);
        Assert.NotNull(_vnode.Get("new"));
        Assert.InRange(LagMs, gapMs - (12 * HourMs), gapMs);

        _vnode.Restart();
        Run(RoundMs);
        Assert.Null(_vnode.Get("new"));
        Assert.InRange(LagMs, 0, MinuteMs);
    }

    [Fact]
    public void Each_further_step_begins_the_two_hours_again()
    {
        MoveFloors();
        Cancel("old", retentionMs: 30 * DayMs);

        for (var step = 0; step < 5; step++)
        {
            _vnode.Now += YearMs;
            Run(2 * HourMs);
        }

        Assert.NotNull(_vnode.Get("old"));
    }

    [Fact]
    public void A_clock_that_is_ahead_for_less_than_two_hours_shortens_no_retention_that_ends_later()
    {
        MoveFloors();
        Cancel("old", retentionMs: 2 * DayMs);
        _vnode.Now += YearMs;
        Run(2 * HourMs);
        _vnode.Now -= YearMs;

        Assert.InRange(MsUntilGone("old"), 46 * HourMs, (46 * HourMs) + RoundMs);
    }

    [Theory]
    [InlineData(MinuteMs)]
    [InlineData(3 * DayMs)]
    public void After_a_first_clock_that_was_a_year_ahead_a_new_job_gets_its_retention(long retentionMs)
    {
        _vnode.Now += YearMs;
        MoveFloors();
        _vnode.Now -= YearMs;
        _vnode.Restart();

        Cancel("new", retentionMs);

        Assert.Equal(_vnode.Now, _vnode.Get("new")!.EndedAt);
        Assert.InRange(MsUntilGone("new"), retentionMs, retentionMs + (2 * RoundMs));
        Assert.InRange(LagMs, 0, MinuteMs);
    }

    [Fact]
    public void A_job_that_finishes_while_the_clock_is_years_behind_survives_the_correction()
    {
        MoveFloors();
        _vnode.Now -= 7 * YearMs;
        Run(3 * HourMs);
        Cancel("a", retentionMs: DayMs);
        _vnode.Now += 7 * YearMs;

        Assert.InRange(MsUntilGone("a"), DayMs - RoundMs, DayMs + RoundMs);
    }

    [Fact]
    public void A_floor_that_an_older_version_has_left_a_year_ahead_moves_again_after_a_week()
    {
        _vnode.Level = new FeatureLevel(4);
        _vnode.Now += YearMs;
        MoveFloors();
        _vnode.Now -= YearMs;
        Cancel("old", retentionMs: DayMs);
        Assert.InRange(LagMs, YearMs - MinuteMs, YearMs);

        _vnode.Level = FeatureLevel.Newest;

        Assert.InRange(MsUntilGone("old"), 7 * DayMs, (7 * DayMs) + (2 * RoundMs));
    }

    [Fact]
    public void Below_the_level_the_brake_always_holds()
    {
        _vnode.Level = new FeatureLevel(4);
        MoveFloors();
        _vnode.Now += 30 * DayMs;

        Run(4 * HourMs);

        Assert.Equal((29 * DayMs) + (4 * HourMs), LagMs);
    }

    [Fact]
    public void One_command_passes_a_limited_number_of_minutes_with_jobs_and_asks_for_the_next()
    {
        for (var minute = 0; minute < FinishedBuckets.PassedMinutesMax + 10; minute++)
        {
            Cancel($"job-{minute}", DayMs + (minute * MinuteMs));
        }

        _vnode.Now += YearMs;

        MoveFloors();
        Assert.Equal(10, _vnode.Machine.FinishedCount);
        Assert.True(_vnode.Output.IsRetentionCatchingUp);

        MoveFloors();
        Assert.Equal(0, _vnode.Machine.FinishedCount);
        Assert.False(_vnode.Output.IsRetentionCatchingUp);
    }

    private void Cancel(string id, long retentionMs) => _vnode.ApplyAll(
        _vnode.CreateOf(id, DayMs),
        _vnode.AskOf(JobCommandKind.Cancel, id) with { Terms = new DatabaseTerms(retentionMs - DayMs, 0) });

    private long MsUntilGone(string id)
    {
        var start = _vnode.Now;
        while (_vnode.Get(id) is not null && _vnode.Now - start < 10 * DayMs)
        {
            Run(RoundMs);
        }

        return _vnode.Now - start;
    }

    private void Run(long durationMs)
    {
        for (var passedMs = 0L; passedMs < durationMs; passedMs += RoundMs)
        {
            _vnode.Now += RoundMs;
            MoveFloors();
        }
    }

    private void MoveFloors() => _vnode.AdvanceFinishedFloor(_vnode.Now - DayMs, _vnode.Now - (7 * DayMs));
}
