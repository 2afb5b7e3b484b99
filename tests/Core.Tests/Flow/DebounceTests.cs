using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>A debounced request is followed by an attempt with its content or a newer one.</summary>
public sealed class DebounceTests
{
    private readonly AVnode _vnode = new();

    [Fact]
    public void Each_request_postpones_the_job_up_to_the_longest_wait()
    {
        var first = _vnode.Now;
        var times = new List<long>();

        for (var i = 0; i < 4; i++)
        {
            times.Add(_vnode.Debounce($"{i}", delayMs: 1_000, waitMaxMs: 2_000).TriggerTime - first);
            _vnode.Now += 600;
        }

        Assert.Equal([1_000, 1_600, 2_000, 2_000], times);
        Assert.Equal("3", _vnode.MetaOf("a"));
    }

    [Theory]
    [InlineData(OutcomeKind.Complete)]
    [InlineData(OutcomeKind.Retry)]
    [InlineData(OutcomeKind.Dead)]
    [InlineData(OutcomeKind.Release)]
    public void The_last_request_during_an_attempt_follows_it_whatever_the_outcome(OutcomeKind outcome)
    {
        _vnode.Create("a");
        var claim = _vnode.Claim("a");
        _vnode.Debounce("second");
        var last = _vnode.Debounce("third");
        _vnode.Restart();
        Assert.Empty(_vnode.Due());

        _vnode.Resolve("a", claim, outcome);

        Assert.Equal(["a"], _vnode.Due());
        Assert.Equal(("third", last.Version), (_vnode.MetaOf("a"), _vnode.Get("a")!.Version));
    }

    [Fact]
    public void A_busy_id_backs_off_and_dies_like_any_other()
    {
        _vnode.Debounce("first");
        for (var i = 0; i < 2; i++)
        {
            _vnode.Run("a", OutcomeKind.Retry);
            _vnode.Debounce("next");
            _vnode.Debounce("and next");
            _vnode.Now += 5_000;
            Assert.Equal(_vnode.Now, _vnode.Get("a")!.Due);
        }

        _vnode.Run("a", OutcomeKind.Retry);

        Assert.Equal(JobState.Dead, _vnode.StateOf("a"));
    }

    [Theory]
    [InlineData(false, JobState.Cancelled)]
    [InlineData(true, JobState.Scheduled)]
    public void A_cancel_drops_only_earlier_requests(bool isCancelFirst, JobState expected)
    {
        _vnode.Create("a");
        var claim = _vnode.Claim("a");
        JobCommand[] requests = [_vnode.DebounceOf("next"), _vnode.AskOf(JobCommandKind.Cancel, "a")];
        _vnode.ApplyAll(isCancelFirst ? [requests[1], requests[0]] : requests);
        var inBackup = _vnode.Machine.GetForBackup(AVnode.Key("a"))!;

        _vnode.Resolve("a", claim, OutcomeKind.Retry);

        Assert.Equal((expected, expected), (_vnode.StateOf("a")!.Value, inBackup.State));
        Assert.True(JobRow.Decode(inBackup.Row)!.IsPlausible);
    }

    [Fact]
    public void Requests_that_are_faster_than_a_commit_do_not_starve_the_job()
    {
        _vnode.Debounce("first");
        var overtaken = _vnode.ClaimOf("a");
        _vnode.Debounce("second");
        Assert.False(_vnode.Apply(overtaken).IsOk);
        var next = _vnode.ClaimOf("a");
        _vnode.Debounce("third");

        Assert.True(_vnode.Apply(next).IsOk);
        _vnode.Resolve("a", _vnode.Last, OutcomeKind.Complete);

        Assert.Equal("third", _vnode.MetaOf("a"));
    }

    [Fact]
    public void An_id_takes_any_number_of_keyed_requests_and_recognizes_the_newest()
    {
        var requests = Enumerable.Range(0, 300).Select(i => _vnode.DebounceOf($"{i}", delayMs: 1_000)).ToList();

        var answers = requests.ConvertAll(_vnode.Apply);

        Assert.All(answers, static answer => Assert.Equal(ErrorCode.None, answer.Code));
        Assert.Equal(answers[^56], _vnode.Apply(requests[^56]));
        Assert.Equal("299", _vnode.MetaOf("a"));
        Assert.Equal(ErrorCode.None, _vnode.Ask(JobCommandKind.RunNow, "a").Code);
    }

    [Fact]
    public void A_request_is_recognized_after_its_successor_has_run()
    {
        _vnode.Create("a");
        var claim = _vnode.Claim("a");
        var request = _vnode.DebounceOf("next");
        var answer = _vnode.Apply(request);
        _vnode.Resolve("a", claim, OutcomeKind.Complete);
        _vnode.Run("a");

        Assert.Equal(answer, _vnode.Apply(request));
        Assert.Equal(JobState.Delivered, _vnode.StateOf("a"));
    }

    [Fact]
    public void A_worker_can_repeat_the_report_that_has_promoted_a_successor()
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
            Outcome = OutcomeKind.Complete,
            Route = AVnode.Route,
            Salt = create.Salt,
        };
        _vnode.Debounce("next");

        var answers = _vnode.ApplyAll(report, report);

        Assert.Equal((JobState.Delivered, answers[0]), (answers[1].State, answers[1]));
        Assert.Equal(JobState.Scheduled, _vnode.StateOf("a"));
    }

    [Fact]
    public void A_request_does_not_expire_because_the_longest_wait_has_ended_before_it()
    {
        _vnode.Debounce("first", waitMaxMs: 1_000);
        _vnode.Now += 600_000;
        var last = _vnode.DebounceOf("last", delayMs: 1_000, waitMaxMs: 1_000);

        _vnode.Apply(last with { Content = last.Content with { ExpireAfterMs = 2_000 } });

        Assert.Equal(ErrorCode.None, _vnode.Apply(_vnode.ClaimOf("a")).Code);
    }

    [Fact]
    public void A_successor_must_have_the_route_of_its_job()
    {
        _vnode.Apply(_vnode.CreateOf("a", route: AVnode.OtherRoute));
        _vnode.Claim("a");

        Assert.Equal(ErrorCode.TooLate, _vnode.Apply(_vnode.DebounceOf("next")).Code);
    }

    [Fact]
    public void A_precondition_must_name_the_successor()
    {
        var version = _vnode.Create("a");
        _vnode.Claim("a");
        var successor = _vnode.Debounce("next").Version;

        var refused = _vnode.Apply(_vnode.AskOf(JobCommandKind.Cancel, "a") with { IfMatch = version });

        Assert.Equal((ErrorCode.VersionMismatch, successor), (refused.Code, refused.Version));
    }
}
