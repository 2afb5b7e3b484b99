using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>The limits of a lane, and the attempts that its gap covers. Where a test runs at level 4 too, it shows that
/// released commands have kept their effect.</summary>
public sealed class LaneLimitTests
{
    private const string A = "{k}a";
    private const string B = "{k}b";
    private const string C = "{k}c";
    private const long HourMs = 3_600_000;
    private readonly AVnode _vnode = new();

    [Theory]
    [InlineData(JobCommandKind.Move, 5, 1)]
    [InlineData(JobCommandKind.RunNow, 5, 1)]
    [InlineData(JobCommandKind.Move, 4, 3)]
    public void Moving_an_old_job_does_not_bring_its_limits_back(JobCommandKind kind, ushort level, int holderCount)
    {
        _vnode.Level = new FeatureLevel(level);
        _vnode.Enter("{k}old", HourMs, places: 4);
        _vnode.Enter(A);
        _vnode.Enter(B);

        Assert.True(_vnode.Ask(kind, "{k}old").IsOk);

        Assert.Equal(holderCount, _vnode.Due().Count);
    }

    [Fact]
    public void Replaying_an_old_job_does_not_bring_its_limits_back()
    {
        _vnode.Enter("{k}old", places: 4);
        _vnode.RunDue();
        _vnode.Enter(A);
        _vnode.Enter(B);

        Assert.True(_vnode.Ask(JobCommandKind.Replay, "{k}old").IsOk);

        Assert.Equal([A], _vnode.Due());
    }

    [Theory]
    [InlineData(OutcomeKind.Retry, 5, HourMs)]
    [InlineData(OutcomeKind.Postpone, 5, HourMs)]
    [InlineData(OutcomeKind.Retry, 4, 5_000)]
    public void The_gap_covers_the_next_attempt_of_the_same_job(OutcomeKind outcome, ushort level, long waitMs)
    {
        _vnode.Level = new FeatureLevel(level);
        _vnode.Enter(A, gapMs: HourMs);

        _vnode.Run(A, outcome);

        Assert.Equal(_vnode.Now + waitMs, _vnode.Get(A)!.Due);
    }

    [Fact]
    public void A_try_that_has_sent_nothing_begins_no_gap()
    {
        _vnode.Enter(A, gapMs: HourMs);

        _vnode.Resolve(A, _vnode.Claim(A), OutcomeKind.Retry, wroteNothing: true);

        Assert.Equal(_vnode.Now + 5_000, _vnode.Get(A)!.Due);
    }

    [Fact]
    public void The_gap_covers_the_attempt_after_a_lost_leader()
    {
        _vnode.Enter(A, gapMs: HourMs);
        var inherited = _vnode.Claim(A);

        var answer = _vnode.Apply(_vnode.ClaimOf(A, supersedes: inherited));

        Assert.Equal(ErrorCode.TooLate, answer.Code);
        var job = _vnode.Get(A)!;
        Assert.Equal((JobState.Retrying, 1, _vnode.Now + HourMs), (job.State, job.AttemptCount, job.Due));
    }

    [Fact]
    public void A_shorter_gap_frees_the_waiting_job_at_once()
    {
        _vnode.Enter(A, gapMs: HourMs);
        _vnode.Enter(B, gapMs: HourMs);
        _vnode.Run(A);

        _vnode.Enter(C, HourMs, gapMs: 10);

        Assert.Equal(_vnode.Now + 10, _vnode.Get(B)!.Due);
    }

    [Fact]
    public void The_upgrade_frees_a_job_whose_gap_was_shortened_at_level_4()
    {
        _vnode.Level = new FeatureLevel(4);
        _vnode.Enter(A, gapMs: HourMs);
        _vnode.Enter(B, gapMs: HourMs);
        _vnode.Run(A);
        _vnode.Enter(C, HourMs, gapMs: 10);
        Assert.Equal(_vnode.Now + HourMs, _vnode.Get(B)!.Due);

        _vnode.Level = FeatureLevel.Newest;
        _vnode.Rewind();

        Assert.Equal(_vnode.Now + 10, _vnode.Get(B)!.Due);
    }

    [Fact]
    public void A_shorter_gap_does_not_end_the_backoff_that_it_has_hidden()
    {
        _vnode.Enter(A, gapMs: HourMs);
        _vnode.Run(A, OutcomeKind.Retry);
        _vnode.Restart();

        _vnode.Fix(new LaneTerms(1, GapMs: 10));

        Assert.Equal(_vnode.Now + 5_000, _vnode.Get(A)!.Due);
    }

    [Fact]
    public void Lower_fixed_limits_also_hold_back_the_jobs_that_wait_for_a_retry()
    {
        Array.ForEach([A, B, C], id => _vnode.Enter(id, places: 3));
        Array.ForEach([A, B], id => _vnode.Run(id, OutcomeKind.Retry));
        var claim = _vnode.Claim(C);

        _vnode.Fix(new LaneTerms(1));
        _vnode.Resolve(C, claim, OutcomeKind.Complete);
        var withOnePlace = _vnode.Due();
        _vnode.Now += 5_000;

        Assert.Equal([A], withOnePlace);
        Assert.Equal([A, B], _vnode.RunDue());
    }

    [Fact]
    public void A_run_sends_the_successor_of_a_due_job_that_has_not_begun()
    {
        _vnode.Enter(A);
        var claim = _vnode.Claim(A);
        var debounce = _vnode.DebounceOf("next", HourMs);
        _vnode.Apply(debounce with { Key = AVnode.Key(A), Content = debounce.Content with { Lane = new(1) } });
        _vnode.Resolve(A, claim, OutcomeKind.Release);

        Assert.True(_vnode.Ask(JobCommandKind.RunNow, A).IsOk);

        Assert.Equal(("next", _vnode.Now), (_vnode.MetaOf(A), _vnode.Get(A)!.Due));
    }

    [Fact]
    public void A_run_that_retries_an_earlier_version_returns_the_version_that_a_change_must_name()
    {
        _vnode.Create("a");
        var claim = _vnode.Claim("a");
        var successor = _vnode.Debounce("next", HourMs).Version;
        _vnode.Resolve("a", claim, OutcomeKind.Retry);

        Assert.Equal(successor, _vnode.Ask(JobCommandKind.RunNow, "a").Version);
    }

    [Fact]
    public void Fixed_limits_apply_at_once_and_no_job_changes_them()
    {
        _vnode.Enter(A);
        _vnode.Enter(B);

        var view = (LaneView)_vnode.Fix(new LaneTerms(3)).Body!;
        var answer = _vnode.Apply(_vnode.EntryOf(C));

        Assert.Equal((2, true), (view.HolderCount, view.IsFixed));
        Assert.Equal([A, B, C], _vnode.Due());
        Assert.Equal(JobWarning.LimitsAreFixed, answer.Warning);
    }

    [Fact]
    public void Fixed_limits_outlast_the_jobs_and_a_restart()
    {
        _vnode.Fix(new LaneTerms(1, GapMs: 10));
        _vnode.Enter(A);
        _vnode.Run(A);
        _vnode.Now += HourMs;
        _vnode.AdvanceLanes();
        _vnode.Restart();

        _vnode.Enter(B, places: 4);
        _vnode.Enter(C, places: 4);
        _vnode.Run(B);

        Assert.Equal(_vnode.Now + 10, _vnode.Get(C)!.Due);
    }

    [Fact]
    public void The_limits_of_the_jobs_apply_again_after_the_fixed_ones()
    {
        _vnode.Fix(new LaneTerms(1, HourMs));
        Array.ForEach([A, B, C], id => _vnode.Enter(id, places: 2));
        _vnode.Run(A);

        _vnode.Fix(default);

        Assert.Equal([B, C], _vnode.Due(_vnode.Now + 1));
    }

    [Fact]
    public void Fixed_limits_count_for_their_database_until_they_are_removed()
    {
        _vnode.Fix(new LaneTerms(2));
        var during = _vnode.Machine.UseOf("shop"u8);

        _vnode.Fix(default);

        Assert.InRange(during.Bytes, 1, 100);
        Assert.Equal(default, _vnode.Machine.UseOf("shop"u8));
        Assert.Null(_vnode.LaneOf());
    }

    [Fact]
    public void A_vnode_holds_a_limited_number_of_fixed_lanes()
    {
        var vnode = new AVnode(new JobOptions { LiveJobsMax = 1 });
        vnode.Fix(new LaneTerms(2));

        var other = vnode.Apply(new FixLane { Time = vnode.Now, Key = AVnode.Key("other"), Limits = new(2) });

        Assert.Equal(ErrorCode.VNodeFull, other.Code);
        Assert.True(vnode.Fix(new LaneTerms(3)).IsOk);
    }

    [Fact]
    public void A_job_can_leave_the_limits_as_they_are()
    {
        _vnode.Enter(A, gapMs: HourMs);
        var put = _vnode.EntryOf(B);

        var answer = _vnode.Apply(put with { Content = put.Content with { KeepsLaneLimits = true } });

        Assert.Equal((JobWarning.None, new LaneTerms(1, HourMs)), (answer.Warning, _vnode.LaneOf()!.Terms));
    }

    [Fact]
    public void A_job_that_resets_the_limits_gets_a_warning()
    {
        _vnode.Enter(A, gapMs: HourMs);

        var first = _vnode.Apply(_vnode.EntryOf(B));
        var second = _vnode.Apply(_vnode.EntryOf(C));

        Assert.Equal((JobWarning.LimitsWereReset, JobWarning.None), (first.Warning, second.Warning));
        Assert.Equal(LaneTerms.Default, _vnode.LaneOf()!.Terms);
    }

    [Fact]
    public void A_job_that_leaves_its_lane_gets_a_warning()
    {
        _vnode.Enter(A);
        _vnode.Enter(B);

        var answer = _vnode.Apply(_vnode.UpsertOf(B));

        Assert.Equal(JobWarning.LeftLane, answer.Warning);
        Assert.Equal([A, B], _vnode.Due());
    }

    [Fact]
    public void A_job_shows_the_limits_that_are_in_force()
    {
        _vnode.Enter(A, places: 4);
        _vnode.Enter(B, HourMs);
        _vnode.Ask(JobCommandKind.Cancel, B);

        Assert.Equal(LaneTerms.Default, _vnode.Machine.GetWithSalt(AVnode.Key(A))!.Content.Lane);
    }
}
