using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Tests.Flow;
using TimeMachine.Core.Tests.Jobs;
using static TimeMachine.Core.Tests.Clocks.CorrectionSteps;

namespace TimeMachine.Core.Tests.Clocks;

/// <summary>Retries that were computed while the clock was ahead.</summary>
public sealed class CorrectedRetryTests
{
    private const long BackoffMs = 5_000;
    private readonly AVnode _vnode = new();

    private long WaitMs => _vnode.Get("a")!.Due - _vnode.Now;

    [Theory]
    [InlineData(60_000)]
    [InlineData(HourMs)]
    [InlineData(YearMs)]
    public void Each_retry_waits_for_its_backoff_after_a_correction(long stepMs)
    {
        var ids = Enumerable.Range(0, 3 * RewindWaits.KeysMax).Select(static i => $"job-{i}").ToList();
        ids.ForEach(id => _vnode.Create(id));
        _vnode.Now += stepMs;
        ids.ForEach(id => _vnode.Run(id, OutcomeKind.Retry));

        _vnode.SetBack(stepMs);

        Assert.All(ids, id => Assert.Equal(_vnode.Now + BackoffMs, _vnode.Get(id)!.Due));
        Assert.Equal(ids.Count, _vnode.Due(before: _vnode.Now + BackoffMs + 1).Count);
    }

    [Fact]
    public void A_second_step_back_does_not_shorten_the_backoff()
    {
        FailAhead();
        _vnode.SetBack(YearMs / 2);

        _vnode.SetBack(YearMs / 2);

        Assert.Equal(BackoffMs, WaitMs);
    }

    [Fact]
    public void A_retry_from_before_the_step_forward_keeps_its_time()
    {
        _vnode.Create("a");
        var due = _vnode.Now + (2 * HourMs);
        _vnode.Apply(_vnode.OutcomeOf("a", _vnode.Claim("a"), OutcomeKind.Retry) with { Due = due });
        _vnode.Now += HourMs;
        _vnode.Create("b");

        _vnode.SetBack(HourMs);

        Assert.Equal(due, _vnode.Get("a")!.Due);
    }

    [Fact]
    public void No_retry_comes_before_the_trigger_time()
    {
        _vnode.Create("a", delayMs: HourMs);
        _vnode.Now += YearMs;
        _vnode.Run("a", OutcomeKind.Retry);

        _vnode.SetBack(YearMs);
        Assert.InRange(WaitMs, HourMs, long.MaxValue);

        _vnode.Now += HourMs;
        _vnode.RewindWaits();
        Assert.Equal(BackoffMs, WaitMs);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("{lane}a")]
    public void A_postponement_outlasts_a_clock_that_is_behind(string id)
    {
        Assert.True(_vnode.Apply(id == "a" ? _vnode.CreateOf(id) : _vnode.EntryOf(id)).IsOk);
        _vnode.Now += HourMs;
        var due = _vnode.Now + (24 * HourMs);
        _vnode.Apply(_vnode.OutcomeOf(id, _vnode.Claim(id), OutcomeKind.Postpone) with { Due = due });

        _vnode.SetBack(YearMs);
        _vnode.Rewind();
        _vnode.Enter("{lane}b");
        _vnode.Now += YearMs;
        _vnode.RewindWaits();
        _vnode.Rewind();

        Assert.Equal(due, _vnode.Get(id)!.Due);
    }

    [Fact]
    public void A_retry_in_a_backlog_is_corrected()
    {
        FailAhead();
        Assert.True(_vnode.OnVersion(JobCommandKind.Refile, "a", flag: true).IsOk);

        _vnode.SetBack(YearMs);

        Assert.Equal(BackoffMs, WaitMs);
    }

    [Fact]
    public void A_redriven_job_is_due_at_once()
    {
        _vnode.Create("a");
        _vnode.Run("a", OutcomeKind.Dead);
        _vnode.Now += YearMs;
        Assert.True(_vnode.Ask(JobCommandKind.Redrive, "a").IsOk);

        _vnode.SetBack(YearMs);

        Assert.Equal(0, WaitMs);
    }

    [Theory]
    [InlineData(OutcomeKind.Retry)]
    [InlineData(OutcomeKind.Release)]
    public void A_job_that_is_claimed_during_the_rewind_is_corrected_afterwards(OutcomeKind outcome)
    {
        FailAhead();
        _vnode.Now += BackoffMs;
        var claim = _vnode.Claim("a");
        _vnode.SetBack(YearMs);

        _vnode.Resolve("a", claim, outcome);
        _vnode.RewindWaits();

        Assert.Equal(BackoffMs, WaitMs);
    }

    [Fact]
    public void The_time_for_retries_does_not_grow_by_the_step()
    {
        FailAhead();
        _vnode.SetBack(YearMs);
        _vnode.Now += BackoffMs;
        _vnode.Run("a", OutcomeKind.Postpone);

        _vnode.Now += HourMs;
        _vnode.Run("a", OutcomeKind.Postpone);

        Assert.Equal(JobState.Dead, _vnode.StateOf("a"));
    }

    [Fact]
    public void A_debounced_version_inherits_the_corrected_backoff()
    {
        FailAhead();
        _vnode.Debounce("ahead", delayMs: 2 * BackoffMs);
        _vnode.SetBack(YearMs);

        _vnode.Debounce("corrected");
        _vnode.RewindWaits();

        Assert.Equal(BackoffMs, WaitMs);
    }

    [Fact]
    public void The_longest_wait_of_a_debounce_keeps_its_length()
    {
        _vnode.Now += YearMs;
        _vnode.Debounce("ahead", delayMs: HourMs, waitMaxMs: 60_000);
        _vnode.SetBack(YearMs);

        _vnode.Debounce("corrected", delayMs: HourMs, waitMaxMs: 60_000);

        Assert.Equal(60_000, WaitMs);
    }

    [Fact]
    public void A_command_that_has_waited_causes_no_rewind()
    {
        _vnode.Create("a");

        _vnode.Apply(_vnode.CreateOf("b") with { Time = _vnode.Now - HourMs });

        Assert.False(new WaitRewinder(_vnode.Machine.VNode).IsNeeded(_vnode.Now));
    }

    private void FailAhead()
    {
        _vnode.Create("a");
        _vnode.Now += YearMs;
        _vnode.Run("a", OutcomeKind.Retry);
    }
}
