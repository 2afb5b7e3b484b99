using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Tests.Clocks;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>Lanes while the clock falls or steps back, and the rewind of their rows.</summary>
public sealed class LaneClockTests
{
    private const string A = "{k}a";
    private const string B = "{k}b";
    private const string C = "{k}c";
    private const long HourMs = 3_600_000;
    private readonly AVnode _vnode = new();

    [Theory]
    [InlineData(400, 6, A)]
    [InlineData(120_000, 6, A)]
    [InlineData(400, 5, A)]
    [InlineData(HourMs, 5, A)]
    [InlineData(400, 4, B)]
    public void Jobs_with_one_delay_keep_their_order_when_the_clock_falls(long fallMs, ushort level, string first)
    {
        _vnode.Level = new FeatureLevel(level);
        _vnode.EnterDelayed(A, delayMs: 10);
        _vnode.Now -= fallMs;

        _vnode.EnterDelayed(B, delayMs: 10);

        Assert.Equal([first], _vnode.Due());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_move_by_a_delay_keeps_the_order_when_the_clock_falls(bool hasSuccessor)
    {
        _vnode.EnterDelayed(A);
        var claim = _vnode.Claim(A);
        if (hasSuccessor)
        {
            var entry = _vnode.EntryOf(A);
            var debounce = _vnode.DebounceOf("next", HourMs) with { Key = entry.Key, Content = entry.Content };
            Assert.True(_vnode.Apply(debounce).IsSuccessor);
        }

        _vnode.Resolve(A, claim, OutcomeKind.Retry);
        var waiting = _vnode.EnterDelayed(B);
        _vnode.Now -= 400;

        var move = (MoveJob)_vnode.AskOf(JobCommandKind.Move, A, 0);
        var moved = _vnode.Apply(move with { HasDelay = true, IfMatch = hasSuccessor ? null : _vnode.Get(A)!.Version });

        Assert.Equal(waiting.TriggerTime, moved.TriggerTime);
    }

    [Fact]
    public void A_small_fall_keeps_the_order_whatever_was_written_in_between()
    {
        _vnode.EnterDelayed(A);
        _vnode.EnterDelayed("{k}cancelled");
        _vnode.Ask(JobCommandKind.Cancel, "{k}cancelled");
        _vnode.EnterDelayed("{k}later", HourMs);
        _vnode.Now -= 400;

        var answer = _vnode.EnterDelayed(B);

        Assert.Equal([A], _vnode.Due());
        Assert.Equal(_vnode.Get(A)!.TriggerTime, answer.TriggerTime);
    }

    [Theory]
    [InlineData(400)]
    [InlineData(HourMs)]
    public void A_fall_delays_no_job_that_can_overtake_nothing(long fallMs)
    {
        _vnode.EnterDelayed("{k}later", 24 * HourMs);
        _vnode.EnterDelayed(A);
        _vnode.Run(A);
        _vnode.Now -= fallMs;

        Assert.Equal(_vnode.Now, _vnode.EnterDelayed(B).TriggerTime);
    }

    [Theory]
    [InlineData(6, 60_000, 1, 60_000, JobWarning.TimeWasRaised)]
    [InlineData(6, 60_000, 2, 0, JobWarning.None)]
    [InlineData(5, HourMs, 1, HourMs, JobWarning.TimeWasRaised)]
    [InlineData(5, HourMs, 2, 0, JobWarning.None)]
    public void A_job_waits_for_one_from_before_a_step_only_for_the_order_and_says_so(
        ushort level, long stepMs, int places, long waitMs, JobWarning warning)
    {
        _vnode.Level = new FeatureLevel(level);
        _vnode.Apply(_vnode.EntryOf(A, places: places) with { HasDelay = true });
        _vnode.Now -= stepMs;

        var answer = _vnode.Apply(_vnode.EntryOf(B, places: places) with { HasDelay = true });

        Assert.Equal((_vnode.Now + waitMs, warning), (answer.TriggerTime, answer.Warning));
    }

    [Fact]
    public void A_job_that_is_written_again_counts_from_the_new_time()
    {
        _vnode.EnterDelayed(A);
        _vnode.Now -= HourMs;

        Assert.Equal(_vnode.Now, _vnode.EnterDelayed(A).TriggerTime);
    }

    [Theory]
    [InlineData(0, 5, 0)]
    [InlineData(2_000, 5, 2_000)]
    [InlineData(0, 4, HourMs)]
    public void A_step_back_ends_the_wait_of_the_next_job(long gapMs, ushort level, long waitMs)
    {
        _vnode.Level = new FeatureLevel(level);
        _vnode.Enter(A, gapMs: gapMs);
        _vnode.Enter(B, gapMs: gapMs);
        _vnode.Now += HourMs;
        _vnode.Run(A);
        _vnode.Restart();

        _vnode.Now -= HourMs;
        _vnode.Rewind();

        Assert.Equal(_vnode.Now + waitMs, _vnode.Get(B)!.Due);
        Assert.Equal([B], _vnode.Due());
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(2_000, 2_000)]
    [InlineData(2_000, 0)]
    public void A_job_that_loses_its_place_after_a_step_back_waits_only_for_its_trigger_time(long gapMs, long newGapMs)
    {
        _vnode.Enter(A, gapMs: gapMs);
        _vnode.Enter(B, delayMs: 60_000, gapMs: gapMs);
        _vnode.Now += HourMs;
        _vnode.Run(A);
        _vnode.Now -= HourMs;

        _vnode.Enter(C, gapMs: newGapMs);
        _vnode.Ask(JobCommandKind.Cancel, C);

        Assert.Equal(_vnode.Now + 60_000, _vnode.Get(B)!.Due);
    }

    [Fact]
    public void A_step_back_gives_a_backoff_its_own_length()
    {
        _vnode.Enter(A);
        _vnode.Now += HourMs;
        _vnode.Run(A, OutcomeKind.Retry);

        _vnode.Now -= HourMs;
        _vnode.Rewind();

        Assert.Equal(_vnode.Now + 5_000, _vnode.Get(A)!.Due);
    }

    [Fact]
    public void A_backoff_keeps_its_length_if_the_clock_is_ahead_and_then_behind()
    {
        _vnode.Enter(A);
        _vnode.Now += HourMs;
        _vnode.Run(A, OutcomeKind.Retry);
        _vnode.Now -= 3 * HourMs;
        _vnode.Rewind();

        _vnode.Now += 2 * HourMs;
        _vnode.Rewind();

        Assert.Equal(_vnode.Now + 5_000, _vnode.Get(A)!.Due);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_gap_outlasts_a_clock_that_is_behind(bool isEmpty)
    {
        _vnode.Enter(A, gapMs: HourMs);
        _vnode.Run(A);
        if (!isEmpty)
        {
            _vnode.Enter(B, gapMs: HourMs);
        }

        _vnode.Now -= 24 * HourMs;
        _vnode.Rewind();
        _vnode.Now += 24 * HourMs;
        _vnode.Rewind();
        _vnode.Enter(C, gapMs: HourMs);

        Assert.Equal(_vnode.Now + HourMs, _vnode.Get(isEmpty ? C : B)!.Due);
    }

    [Fact]
    public void A_step_back_ends_the_gap_of_an_empty_lane()
    {
        _vnode.Enter(A, gapMs: 2_000);
        _vnode.Now += HourMs;
        _vnode.Run(A);
        _vnode.Now -= HourMs;

        _vnode.Enter(B, gapMs: 2_000);

        Assert.Equal(_vnode.Now + 2_000, _vnode.Get(B)!.Due);
    }

    [Fact]
    public void A_job_that_was_redriven_before_a_step_back_does_not_wait_for_it()
    {
        _vnode.Enter(A);
        _vnode.Enter(B);
        _vnode.Run(A, OutcomeKind.Dead);
        var claim = _vnode.Claim(B);
        _vnode.Now += HourMs;
        _vnode.Ask(JobCommandKind.Redrive, A);
        _vnode.Now -= HourMs;

        _vnode.Resolve(B, claim, OutcomeKind.Complete);

        Assert.Equal(_vnode.Now, _vnode.Get(A)!.Due);
    }

    [Theory]
    [InlineData(false, 5_000)]
    [InlineData(true, 4_000)]
    public void The_backoff_of_a_parked_job_begins_again_after_a_step_back(bool isRewound, long waitMs)
    {
        _vnode.Enter(A, places: 2);
        _vnode.Enter(B, places: 2);
        var claim = _vnode.Claim(A);
        _vnode.Now += HourMs;
        _vnode.Run(B, OutcomeKind.Retry);
        _vnode.Fix(new LaneTerms(1));
        _vnode.Restart();

        _vnode.Now -= HourMs;
        _vnode.Rewind();
        if (isRewound)
        {
            _vnode.RewindWaits();
        }

        Assert.Empty(_vnode.Due());
        _vnode.Now += 1_000;
        _vnode.Resolve(A, claim, OutcomeKind.Complete);

        Assert.Equal(_vnode.Now + waitMs, _vnode.Get(B)!.Due);
    }

    [Theory]
    [InlineData(10_000)]
    [InlineData(-HourMs)]
    public void A_debounced_version_inherits_the_corrected_backoff(long delayMs)
    {
        var entry = _vnode.EntryOf(A);
        _vnode.Apply(entry);
        _vnode.Now += HourMs;
        _vnode.Run(A, OutcomeKind.Retry);
        _vnode.Apply(_vnode.DebounceOf("ahead", delayMs) with { Key = entry.Key, Content = entry.Content });
        _vnode.Now -= HourMs;
        _vnode.Rewind();

        _vnode.Apply(_vnode.DebounceOf("corrected") with { Key = entry.Key, Content = entry.Content });

        Assert.Equal(_vnode.Now + 5_000, _vnode.Get(A)!.Due);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_inherited_backoff_is_corrected_at_the_trigger_time_of_its_version(bool isParked)
    {
        var entry = _vnode.EntryOf(A);
        _vnode.Apply(entry);
        _vnode.Now += HourMs;
        _vnode.Run(A, OutcomeKind.Retry);
        _vnode.Apply(_vnode.DebounceOf("ahead", 10_000) with { Key = entry.Key, Content = entry.Content });
        _vnode.Now -= HourMs;
        if (isParked)
        {
            _vnode.Enter(B);
        }

        _vnode.Rewind();
        _vnode.Apply(_vnode.DebounceOf("corrected", 10_000) with { Key = entry.Key, Content = entry.Content });
        if (isParked)
        {
            _vnode.Run(B);
        }

        _vnode.Restart();
        _vnode.Now += 10_000;
        _vnode.Rewind();

        Assert.Equal(_vnode.Now + 5_000, _vnode.Get(A)!.Due);
    }

    [Fact]
    public void A_step_back_moves_no_trigger_time()
    {
        _vnode.Now += HourMs;
        _vnode.Enter(A, delayMs: 10);
        var before = _vnode.Get(A)!.TriggerTime;

        _vnode.Now -= HourMs;
        _vnode.Rewind();

        Assert.Equal((before, before), (_vnode.Get(A)!.TriggerTime, _vnode.Get(A)!.Due));
    }

    [Fact]
    public void A_lagging_time_does_not_shorten_a_gap()
    {
        _vnode.Enter(A, gapMs: 10_000);
        _vnode.Enter(B, gapMs: 10_000);
        _vnode.Run(A);
        var due = _vnode.Get(B)!.Due;

        _vnode.Now -= 3_000;
        _vnode.Enter(C, HourMs, gapMs: 10_000);

        Assert.Equal((0, due), (_vnode.Rewind(), _vnode.Get(B)!.Due));
    }

    [Fact]
    public void After_an_upgrade_one_rewind_lets_a_short_blocked_lane_come_before_long_ones()
    {
        _vnode.Level = new FeatureLevel(4);
        var later = Enumerable.Range(0, 600).Select(i => _vnode.EntryOf($"{{{i % 150}}}{i}", HourMs));
        _vnode.ApplyAll([.. later]);
        _vnode.Enter(A);
        _vnode.Enter(B);
        _vnode.Restart();

        _vnode.Level = FeatureLevel.Newest;
        var commandCount = _vnode.Rewind();
        _vnode.Restart();

        var call = new ListLanes("shop", Limit: 2);
        var found = call.Read(_vnode.Machine).Last()!.Value.BodyOf(call)!.Items;
        var lanes = ListLanes.MostUrgent([.. found], call.Limit, _vnode.Now);
        Assert.Equal([("k", true), ("0", false)], lanes.Select(lane => (lane.Key.Id, lane.IsBlockedAt(_vnode.Now))));
        Assert.Equal((6, 0), (commandCount, _vnode.Rewind()));
    }
}
