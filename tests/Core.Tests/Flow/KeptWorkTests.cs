using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Tests.Jobs;
using static TimeMachine.Core.Tests.Flow.SuccessorSteps;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>An unfinished version goes on until its successor is due.</summary>
public sealed class KeptWorkTests
{
    private readonly AVnode _vnode = new();

    [Theory]
    [InlineData(OutcomeKind.Postpone, AttemptError.Postponed, false, JobState.Retrying)]
    [InlineData(OutcomeKind.Postpone, AttemptError.Declined, true, JobState.Scheduled)]
    [InlineData(OutcomeKind.Postpone, AttemptError.LeaderLost, false, JobState.Retrying)]
    [InlineData(OutcomeKind.Retry, AttemptError.Status, false, JobState.Retrying)]
    [InlineData(OutcomeKind.Retry, AttemptError.LeaseExpired, false, JobState.Retrying)]
    [InlineData(OutcomeKind.Release, AttemptError.None, false, JobState.Scheduled)]
    public void A_handler_that_schedules_its_own_id_keeps_its_unfinished_work(
        OutcomeKind outcome, AttemptError error, bool wroteNothing, JobState state)
    {
        var claim = _vnode.BeginDaily();

        var answer = _vnode.Apply(_vnode.OutcomeOf("a", claim, outcome, wroteNothing) with { Error = error });
        _vnode.Restart();

        Assert.Equal((state, state), (answer.State, _vnode.StateOf("a")!.Value));
        Assert.Equal(["today", "tomorrow"], _vnode.SendAll());
    }

    [Fact]
    public void The_rules_of_level_4_replace_the_version_after_any_attempt()
    {
        _vnode.Level = Level4;

        var answer = _vnode.Apply(_vnode.PostponementOf(_vnode.BeginDaily()));

        Assert.Equal(JobState.Retrying, answer.State);
        Assert.Equal(["tomorrow"], _vnode.SendAll());
    }

    [Fact]
    public void A_successor_of_level_4_leaves_the_work_alone_after_the_upgrade()
    {
        _vnode.Level = Level4;
        var claim = _vnode.BeginDaily();
        _vnode.Restart();
        _vnode.Level = FeatureLevel.Newest;

        _vnode.Apply(_vnode.PostponementOf(claim) with { Progress = "7" });

        Assert.Equal("7", _vnode.Get("a")!.Content.Progress);
        Assert.Equal(["today", "tomorrow"], _vnode.SendAll());
    }

    [Fact]
    public void The_work_survives_the_loss_of_its_node_and_a_further_failure()
    {
        var lost = _vnode.BeginDaily();

        Assert.True(_vnode.Apply(_vnode.ClaimOf("a", supersedes: lost)).IsOk);
        _vnode.Resolve("a", _vnode.Last, OutcomeKind.Retry);

        Assert.Equal(["today", "tomorrow"], _vnode.SendAll());
    }

    [Fact]
    public void A_report_and_its_repeat_say_that_the_successor_has_replaced_the_version()
    {
        var create = _vnode.CreateOf("a");
        var version = _vnode.Apply(create).Version;
        _vnode.Apply(_vnode.ClaimOf("a") with { LeaseMs = 1_000 });
        var report = new SettleLease
        {
            Time = _vnode.Now,
            Key = create.Key,
            Version = version,
            Claim = _vnode.Last,
            Outcome = OutcomeKind.Postpone,
            Error = AttemptError.Postponed,
            Due = _vnode.Now + 5_000,
            Route = AVnode.Route,
            Salt = create.Salt,
        };
        _vnode.Debounce("next", delayMs: 5_000);

        var answers = _vnode.ApplyAll(report, report);

        Assert.Equal([JobState.Scheduled, JobState.Scheduled], answers.Select(static answer => answer.State));
        Assert.Equal(["next"], _vnode.SendAll());
    }

    [Fact]
    public void A_version_whose_route_was_closed_gives_way_once_its_successor_is_due()
    {
        _vnode.PostponeDaily();
        Assert.Equal("today", _vnode.MetaOf("a"));

        _vnode.Now += DayMs;

        Assert.Equal(["tomorrow"], _vnode.SendAll());
    }

    [Fact]
    public void A_version_does_not_give_way_to_a_successor_that_has_expired()
    {
        _vnode.Apply(_vnode.CreateOf("a", meta: "today"));
        var claim = _vnode.Claim("a");
        var brief = _vnode.DebounceOf("brief");
        _vnode.Apply(brief with { Content = brief.Content with { ExpireAfterMs = 1_000 } });
        _vnode.Now += 2_000;

        _vnode.Apply(_vnode.PostponementOf(claim));

        Assert.Equal("today", _vnode.SendNext());
    }

    [Fact]
    public void The_successor_of_a_version_that_expires_is_sent()
    {
        var create = _vnode.CreateOf("a", meta: "today");
        _vnode.Apply(create with { Content = create.Content with { ExpireAfterMs = 9_000 } });
        var claim = _vnode.Claim("a");
        _vnode.Debounce("tomorrow", DayMs);
        _vnode.Apply(_vnode.PostponementOf(claim));
        _vnode.Now += 10_000;

        Assert.Equal(JobState.Expired, _vnode.OnVersion(JobCommandKind.Expire, "a").State);

        Assert.Equal(["tomorrow"], _vnode.SendAll());
    }

    [Fact]
    public void A_version_that_keeps_failing_dies_and_is_reported()
    {
        _vnode.Resolve("a", _vnode.BeginDaily(), OutcomeKind.Retry);
        _vnode.Now += 5_000;
        _vnode.Run("a", OutcomeKind.Retry);
        _vnode.Now += 5_000;
        _vnode.Apply(_vnode.ClaimOf("a") with { OnDead = new OnDeadTerms(AVnode.OtherRoute, VNodeCount: 1) });

        var answer = _vnode.Resolve("a", _vnode.Last, OutcomeKind.Retry);

        Assert.Equal((JobState.Dead, 1), (answer.State, _vnode.Machine.UnfinishedByRoute(AVnode.OtherRoute)));
        Assert.Equal(500, Assert.Single(_vnode.Get("a")!.Attempts).HttpStatus);
        Assert.Equal(["tomorrow"], _vnode.SendAll());
    }

    [Theory]
    [InlineData(JobCommandKind.Debounce, 2 * DayMs, true, "today m")]
    [InlineData(JobCommandKind.Debounce, 1_000, false, "m")]
    [InlineData(JobCommandKind.Move, 2 * DayMs, true, "today tomorrow")]
    [InlineData(JobCommandKind.Move, 1_000, false, "tomorrow")]
    [InlineData(JobCommandKind.Upsert, DayMs, false, "m")]
    [InlineData(JobCommandKind.Edit, DayMs, false, "m")]
    public void A_new_version_says_whether_the_unfinished_one_goes_on(
        JobCommandKind kind, long delayMs, bool goesOn, string sent)
    {
        _vnode.PostponeDaily();
        var triggerTime = _vnode.Now + delayMs;

        var answer = _vnode.Apply(_vnode.AskOf(kind, "a", delayMs));

        Assert.Equal((ErrorCode.None, goesOn, 1), (answer.Code, answer.IsSuccessor, answer.EarlierAttempts));
        Assert.Equal(sent.Split(' '), _vnode.SendAll());
        Assert.Equal((answer.Version, triggerTime), (_vnode.Get("a")!.Version, _vnode.Now));
    }

    [Fact]
    public void A_debounce_for_another_route_replaces_both_versions()
    {
        _vnode.PostponeDaily();
        var request = _vnode.DebounceOf("other", DayMs);

        var answer = _vnode.Apply(request with { Content = request.Content with { Route = AVnode.OtherRoute } });

        Assert.Equal((ErrorCode.None, false, 1), (answer.Code, answer.IsSuccessor, answer.EarlierAttempts));
        Assert.Equal(["other"], _vnode.SendAll());
    }

    [Fact]
    public void A_create_that_equals_the_successor_succeeds()
    {
        _vnode.Create("a");
        var claim = _vnode.Claim("a");
        var successor = _vnode.Apply(_vnode.DebounceOf("next", DayMs) with { Fingerprint = 7 });
        _vnode.Apply(_vnode.PostponementOf(claim));

        var answer = _vnode.Apply(_vnode.CreateOf("a") with { Fingerprint = 7 });

        Assert.Equal((ErrorCode.None, successor.Version, true), (answer.Code, answer.Version, answer.IsSuccessor));
    }

    [Fact]
    public void A_run_continues_the_work_at_once_and_leaves_the_successor_at_its_time()
    {
        _vnode.PostponeDaily();
        var begun = _vnode.Now;

        _vnode.Ask(JobCommandKind.RunNow, "a");

        Assert.Equal(("today", begun), (_vnode.SendNext(), _vnode.Now));
        Assert.Equal(("tomorrow", begun + DayMs), (_vnode.SendNext(), _vnode.Now));
    }

    [Fact]
    public void A_cancel_ends_both_versions()
    {
        _vnode.PostponeDaily();

        var answer = _vnode.Ask(JobCommandKind.Cancel, "a");

        Assert.Equal((CancelResult.Stopped, JobState.Cancelled), (answer.Cancel, _vnode.StateOf("a")!.Value));
    }

    [Fact]
    public void Giving_up_ends_only_the_earlier_version_and_says_so()
    {
        _vnode.PostponeDaily();

        var answer = _vnode.Ask(JobCommandKind.GiveUp, "a");

        Assert.Equal((JobState.Scheduled, _vnode.Get("a")!.Version), (answer.State, answer.Version));
        Assert.Equal(["tomorrow"], _vnode.SendAll());
    }

    [Fact]
    public void The_work_keeps_its_place_in_a_lane_and_its_successor_blocks_nothing()
    {
        _vnode.Enter("{k}daily");
        _vnode.Enter("{k}other");
        var claim = _vnode.Claim("{k}daily");
        var next = (DebounceJob)_vnode.AskOf(JobCommandKind.Debounce, "{k}daily", DayMs);
        _vnode.Apply(next with { Content = next.Content with { Lane = new LaneTerms(1) } });

        _vnode.Resolve("{k}daily", claim, OutcomeKind.Retry);
        Assert.Equal(["{k}daily"], _vnode.Due());
        _vnode.Now += 5_000;
        _vnode.Run("{k}daily");

        Assert.Equal(["{k}other"], _vnode.Due());
    }
}
