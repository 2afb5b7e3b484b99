using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Tests.Jobs;
using static TimeMachine.Core.Tests.Flow.SuccessorSteps;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>The state that a debounce inherits from earlier requests, and the duration of a pin.</summary>
public sealed class DebounceWaitTests
{
    private readonly AVnode _vnode = new();

    [Fact]
    public void A_request_that_meets_a_pin_says_that_it_is_a_successor_and_so_does_its_repeat()
    {
        _vnode.Pin();
        var request = _vnode.DebounceOf("next", DayMs);

        var answers = _vnode.ApplyAll(request, request);

        Assert.All(answers, static answer => Assert.True(answer.IsSuccessor));
        Assert.Equal(["pinned", "next"], _vnode.SendAll());
    }

    [Theory]
    [InlineData(1_000)]
    [InlineData(-1_000)]
    public void A_pin_ends_if_its_claim_does_not_come(long passedMs)
    {
        _vnode.Pin();
        _vnode.Debounce("successor");
        _vnode.Restart();
        _vnode.Now += passedMs;

        var answer = _vnode.Debounce("last", DayMs);

        Assert.False(answer.IsSuccessor);
        Assert.Equal(["last"], _vnode.SendAll());
    }

    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    public void A_version_that_was_pinned_before_a_pause_is_not_sent_at_the_resume(ushort level)
    {
        _vnode.Level = new FeatureLevel(level);
        _vnode.Pin();
        _vnode.Debounce("last", DayMs);
        _vnode.Level = FeatureLevel.Newest;

        _vnode.Now += 60_000;

        Assert.Equal(["last"], _vnode.SendAll());
    }

    [Fact]
    public void A_pinned_version_whose_longest_wait_is_over_is_sent_at_the_resume()
    {
        _vnode.Pin(waitMaxMs: 2_000);
        _vnode.Debounce("last", DayMs);

        _vnode.Now += 60_000;

        Assert.Equal(["pinned", "last"], _vnode.SendAll());
    }

    [Fact]
    public void A_pinned_version_that_has_had_its_claim_is_kept_like_any_other()
    {
        _vnode.Pin();
        var claim = _vnode.Claim("a");
        _vnode.Debounce("tomorrow", DayMs);
        _vnode.Resolve("a", claim, OutcomeKind.Release);

        _vnode.Now += 60_000;

        Assert.Equal(["pinned", "tomorrow"], _vnode.SendAll());
    }

    [Fact]
    public void A_busy_id_is_claimed_even_if_its_route_claims_only_once_a_minute()
    {
        _vnode.Debounce("first");
        var refusedCount = 0;

        while (refusedCount < 20 && !TryClaimAfterAMinute())
        {
            refusedCount++;
        }

        Assert.Equal(7, refusedCount);

        bool TryClaimAfterAMinute()
        {
            _vnode.Now += 60_000;
            var claim = _vnode.ClaimOf("a");
            _vnode.Debounce("next");
            return _vnode.Apply(claim).IsOk;
        }
    }

    [Fact]
    public void The_longest_wait_holds_while_jobs_return_without_having_begun()
    {
        var limit = _vnode.Debounce("first", delayMs: 2_000, waitMaxMs: 2_000).TriggerTime;
        _vnode.Now = limit;

        for (var i = 0; i < 3; i++)
        {
            var claim = _vnode.Claim("a");
            _vnode.Debounce("next", delayMs: 2_000, waitMaxMs: 2_000);
            _vnode.Resolve("a", claim, OutcomeKind.Release);

            Assert.Equal(limit, _vnode.Get("a")!.Due);
        }
    }

    [Fact]
    public void A_successor_takes_over_the_wait_of_a_version_that_has_not_begun()
    {
        var limit = _vnode.Debounce("first", waitMaxMs: 2_000).TriggerTime + 2_000;
        var claim = _vnode.Claim("a");
        _vnode.Debounce("second");
        _vnode.Resolve("a", claim, OutcomeKind.Release);

        Assert.Equal(limit, _vnode.Debounce("third", DayMs).TriggerTime);
    }

    [Theory]
    [InlineData(600_000L)]
    [InlineData(null)]
    public void The_earliest_limit_of_a_wait_holds_until_an_attempt_begins(long? laterWaitMs)
    {
        var limit = _vnode.Debounce("first", delayMs: 60_000, waitMaxMs: 60_000).TriggerTime;
        _vnode.Restart();

        Assert.Equal(limit, _vnode.Debounce("second", delayMs: 600_000, laterWaitMs).TriggerTime);
        _vnode.SendNext();
        Assert.Equal(limit + 600_000, _vnode.Debounce("third", delayMs: 600_000, laterWaitMs).TriggerTime);
    }

    [Fact]
    public void A_version_shows_the_failure_whose_backoff_it_waits_for()
    {
        _vnode.Create("a");
        var failure = _vnode.OutcomeOf("a", _vnode.Claim("a"), OutcomeKind.Retry) with { Message = "card declined" };
        _vnode.Apply(failure);

        _vnode.Debounce("next");
        _vnode.Debounce("and next");

        var job = _vnode.Get("a")!;
        Assert.Equal((failure.Due, 0), (job.Due, job.AttemptCount));
        Assert.Equal([(0, "card declined")], job.Attempts.Select(static attempt => (attempt.Number, attempt.Message!)));
    }

    [Fact]
    public void The_failure_of_a_dead_version_is_shown_but_is_no_attempt_of_the_next()
    {
        _vnode.Create("a");
        _vnode.Run("a", OutcomeKind.Dead);
        _vnode.Debounce("next", DayMs);

        Assert.Single(_vnode.Get("a")!.Attempts);
        Assert.Equal(ErrorCode.InvalidRequest, _vnode.Ask(JobCommandKind.GiveUp, "a").Code);
        _vnode.Debounce("now");
        Assert.Equal(_vnode.Now, _vnode.Get("a")!.Due);
    }

    [Fact]
    public void A_redriven_version_leaves_no_backoff_even_if_the_clock_has_stepped_back()
    {
        _vnode.Create("a");
        _vnode.Run("a", OutcomeKind.Dead);
        _vnode.Now -= 60_000;
        _vnode.Ask(JobCommandKind.Redrive, "a");

        _vnode.Debounce("now");

        Assert.Equal(_vnode.Now, _vnode.Get("a")!.Due);
    }

    [Fact]
    public void The_bytes_of_a_wait_and_a_pin_are_fixed()
    {
        var state = new DebounceState
        {
            UnsentSince = new(1),
            NotBefore = new(2),
            WaitEnd = new(3),
            IsPinned = true,
            PinCount = 4,
            PinnedAt = new(5),
        };
        var writer = new ByteWriter();

        state.Write(writer);

        var reader = new ByteReader(writer.Written);
        Assert.Equal("02040706040A0000", Convert.ToHexString(writer.Written));
        Assert.Equal(state, DebounceState.Read(writer.WrittenMemory, ref reader, isOfSuccessor: false));
    }
}
