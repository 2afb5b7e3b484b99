using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Tests.Flow;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>A finished job keeps its last attempt, even without its meta.</summary>
public sealed class LastAttemptTests
{
    private const int TraceOfJob = 7;
    private const int TraceOfWorker = 9;
    private readonly AVnode _vnode = new();

    private AttemptRecord? Last => _vnode.Get("a")!.LastAttempt;

    [Fact]
    public void A_delivered_job_keeps_only_its_last_attempt_through_a_restart()
    {
        _vnode.Create("a");
        _vnode.Apply(FailureOf(Lease()));
        _vnode.Now += 5_000;
        var done = ReportOf(Lease(), OutcomeKind.Complete);

        _vnode.Apply(done);
        _vnode.Restart();

        var expected = new AttemptRecord(2, done.At, 0, AttemptError.None, 12)
        {
            TraceId = TraceOfWorker,
            Details = AttemptDetails.Of("one"),
        };
        Assert.Equal([expected], _vnode.Get("a")!.Attempts);
        Assert.Equal(expected, Last);
    }

    [Fact]
    public void Below_level_5_a_delivered_job_keeps_no_attempt()
    {
        _vnode.Level = new FeatureLevel(4);
        _vnode.Create("a");

        _vnode.Apply(ReportOf(Lease(), OutcomeKind.Complete) with { TraceId = 0 });

        Assert.Empty(_vnode.Get("a")!.Attempts);
    }

    [Theory]
    [InlineData(OutcomeKind.Retry, JobState.Cancelled)]
    [InlineData(OutcomeKind.Retry, JobState.Expired)]
    [InlineData(OutcomeKind.Dead, JobState.Cancelled)]
    public void The_texts_of_a_failure_are_erased_with_the_meta(OutcomeKind outcome, JobState state)
    {
        CreateExpiring();
        _vnode.Apply(FailureOf(Lease()) with { Outcome = outcome });

        End(state);

        var kept = Assert.Single(_vnode.Get("a")!.Attempts);
        Assert.Equal((AttemptError.Worker, null, AttemptDetails.Of("one")), (kept.Error, kept.Message, kept.Details));
    }

    [Theory]
    [InlineData(JobState.Cancelled)]
    [InlineData(JobState.Expired)]
    public void A_late_report_does_not_deliver_a_job_that_has_ended(JobState state)
    {
        CreateExpiring();
        var claim = Lease();
        _vnode.Apply(LapseOf(claim));
        End(state);

        var answer = _vnode.Apply(ReportOf(claim, OutcomeKind.Complete));

        Assert.Equal((ErrorCode.TooLate, state), (answer.Code, _vnode.StateOf("a")));
        Assert.Equal(AttemptError.LeaseExpired, Last?.Error);
    }

    [Theory]
    [InlineData(false, 60_000, 60_000)]
    [InlineData(true, 60_000, 60_000)]
    [InlineData(false, -60_000, 12)]
    public void A_late_report_completes_its_attempt_once(bool isRouteGone, long laterMs, int durationMs)
    {
        _vnode.Create("a");
        var claim = Lease();
        var lapse = LapseOf(claim);
        _vnode.Apply(lapse);
        Assert.True(!isRouteGone || _vnode.OnVersion(JobCommandKind.RouteGone, "a").IsOk);

        _vnode.Now += laterMs;
        Assert.True(_vnode.Apply(ReportOf(claim, OutcomeKind.Complete)).IsOk);
        _vnode.Now += 1_000;
        Assert.True(_vnode.Apply(ReportOf(claim, OutcomeKind.Complete)).IsOk);

        var expected = new AttemptRecord(1, lapse.At, 0, AttemptError.None, durationMs)
        {
            TraceId = TraceOfWorker,
            Details = AttemptDetails.Of("one"),
        };
        Assert.Equal(expected, Last);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_try_that_wrote_nothing_is_no_last_attempt(int attemptCount)
    {
        _vnode.Create("a");
        for (var i = 0; i <= attemptCount; i++)
        {
            _vnode.Resolve("a", _vnode.Claim("a"), OutcomeKind.Retry, wroteNothing: i == attemptCount);
            _vnode.Now += 5_000;
        }

        End(JobState.Cancelled);

        Assert.Equal(Enumerable.Range(1, attemptCount), _vnode.Get("a")!.Attempts.Select(attempt => attempt.Number));
    }

    [Theory]
    [InlineData(JobCommandKind.Upsert, OutcomeKind.Complete)]
    [InlineData(JobCommandKind.Replay, OutcomeKind.Complete)]
    [InlineData(JobCommandKind.Upsert, OutcomeKind.Dead)]
    public void A_new_version_does_not_show_the_attempt_of_the_old_one(JobCommandKind kind, OutcomeKind outcome)
    {
        _vnode.Create("a");
        _vnode.Apply(ReportOf(Lease(), outcome) with { KeepsDelivered = kind == JobCommandKind.Replay });
        Assert.NotNull(Last);

        Assert.True(_vnode.Apply(_vnode.AskOf(kind, "a") with { IfMatch = _vnode.Get("a")!.Version }).IsOk);
        End(JobState.Cancelled);

        Assert.Empty(_vnode.Get("a")!.Attempts);
    }

    [Fact]
    public void A_debounced_version_does_not_keep_the_failure_that_it_has_inherited()
    {
        _vnode.Create("a");
        _vnode.Apply(FailureOf(Lease()));
        _vnode.Debounce("newer");
        Assert.Equal(AttemptRecord.InheritedNumber, Assert.Single(_vnode.Get("a")!.Attempts).Number);

        End(JobState.Cancelled);

        Assert.Empty(_vnode.Get("a")!.Attempts);
    }

    [Fact]
    public void A_redriven_job_has_no_last_attempt_until_it_has_finished_again()
    {
        _vnode.Create("a");
        _vnode.Apply(FailureOf(Lease()) with { Outcome = OutcomeKind.Dead });
        var dead = Last;

        _vnode.Ask(JobCommandKind.Redrive, "a");
        var waiting = Last;
        _vnode.Apply(ReportOf(Lease(), OutcomeKind.Complete));

        Assert.Equal((1, null, 2), (dead?.Number, waiting?.Number, Last?.Number));
        Assert.Null(dead?.Message);
    }

    [Fact]
    public void Each_job_of_a_batch_keeps_its_own_attempt()
    {
        string[] ids = ["a", "bb", "ccc"];
        var outcomes = Array.ConvertAll(ids, JobCommand (id) =>
        {
            _vnode.Create(id);
            return _vnode.OutcomeOf(id, _vnode.Claim(id), OutcomeKind.Complete) with { DurationMs = id.Length };
        });

        _vnode.ApplyAll(outcomes);

        Assert.Equal([1, 2, 3], ids.Select(id => _vnode.Get(id)!.LastAttempt!.Value.DurationMs));
    }

    [Theory]
    [InlineData(4, 3_000, 0)]
    [InlineData(5, 0, TraceOfJob)]
    public void The_request_of_a_lost_leader_has_the_time_of_its_claim_and_the_trace_of_its_job(
        ushort level, long afterClaimMs, int trace)
    {
        _vnode.Level = new FeatureLevel(level);
        CreateTraced();
        var claimedAt = _vnode.Now;
        var claim = _vnode.Claim("a", DeliveryMode.AtMostOnce);
        _vnode.Now += 3_000;

        _vnode.Apply(_vnode.OutcomeOf("a", claim, OutcomeKind.Unknown) with { Error = AttemptError.LeaderLost });

        Assert.Equal((claimedAt + afterClaimMs, trace), (Last!.Value.At, (int)Last!.Value.TraceId));
    }

    [Theory]
    [InlineData(0, TraceOfJob)]
    [InlineData(TraceOfWorker, TraceOfWorker)]
    public void The_trace_of_a_worker_replaces_that_of_the_job(int reported, int expected)
    {
        CreateTraced();

        _vnode.Apply(ReportOf(Lease(), OutcomeKind.Complete) with { TraceId = (UInt128)reported });

        Assert.Equal(expected, (int)Last!.Value.TraceId);
    }

    [Theory]
    [InlineData(0, 0, 11)]
    [InlineData(TraceOfWorker, 0, 27)]
    [InlineData(TraceOfWorker, 20, 50)]
    [InlineData(TraceOfWorker, 256, 159)]
    public void The_last_attempt_takes_a_few_bytes(int trace, int nameLength, int bytes)
    {
        _vnode.Create("a");
        var details = AttemptDetails.Of(new string('w', nameLength));

        _vnode.Apply(ReportOf(Lease(), OutcomeKind.Complete) with { TraceId = (UInt128)trace, Details = details });

        var row = _vnode.Machine.VNode.Jobs.Find(AVnode.Key("a"))!;
        Assert.Equal(bytes, BytesOf(row).Length - BytesOf(row with { Attempts = [] }).Length);
    }

    [Fact]
    public void The_row_of_a_delivered_job_is_pinned()
    {
        var attempt = new AttemptRecord(1, new UnixMs(2), 0, AttemptError.None, 3)
        {
            TraceId = TraceOfWorker,
            Details = AttemptDetails.Of("w"),
        };
        var content = new JobContent { Route = RouteKey.Of("d", "r"), Meta = "1"u8.ToArray() };
        var row = new JobRow { Content = content, AttemptCount = 1, Attempts = [attempt] };

        var bytes = BytesOf(row.EndedAs(JobState.Delivered, ReplayRules.Current));

        Assert.Equal([attempt], JobRow.Decode(bytes)!.Attempts);
        Assert.Equal(
            "01040000" + "0000000000000000" + "00000000" + "03640072" + "000000" + new string('0', 32) + "00"
            + "010000" + "0000" + "0000"
            + "01" + "0104" + "0000" + "60" + "03" + "09".PadRight(32, '0') + "01770000" + "0000",
            Convert.ToHexString(bytes));
    }

    private static byte[] BytesOf(JobRow row)
    {
        var writer = new ByteWriter();
        row.Write(writer);
        return writer.Written.ToArray();
    }

    private void CreateExpiring()
    {
        var create = _vnode.CreateOf("a");
        _vnode.Apply(create with { Content = create.Content with { ExpireAfterMs = 1_000 } });
    }

    private void CreateTraced()
    {
        var create = _vnode.CreateOf("a");
        _vnode.Apply(create with { Content = create.Content with { Trace = new(TraceOfJob, ParentId: 1, Flags: 0) } });
    }

    private void End(JobState state)
    {
        _vnode.Now += 10_000;
        var answer = state == JobState.Expired
            ? _vnode.OnVersion(JobCommandKind.Expire, "a")
            : _vnode.Ask(JobCommandKind.Cancel, "a");
        Assert.Equal(state, answer.State);
    }

    private CommandNumber Lease()
    {
        Assert.True(_vnode.Apply(_vnode.ClaimOf("a") with { LeaseMs = 1_000 }).IsOk);
        return _vnode.Last;
    }

    private SettleLease ReportOf(CommandNumber claim, OutcomeKind outcome) => new()
    {
        Time = _vnode.Now,
        Key = AVnode.Key("a"),
        Version = _vnode.Get("a")!.Version,
        Claim = claim,
        Route = AVnode.Route,
        Salt = _vnode.Machine.VNode.Jobs.Find(AVnode.Key("a"))!.Salt,
        Outcome = outcome,
        At = _vnode.Now,
        DurationMs = 12,
        Due = _vnode.Now + 5_000,
        TraceId = TraceOfWorker,
        Details = AttemptDetails.Of("one"),
    };

    private SettleLease FailureOf(CommandNumber claim) => ReportOf(claim, OutcomeKind.Retry) with
    {
        Error = AttemptError.Worker,
        Message = "Ada has no address.",
        Details = AttemptDetails.Of("one", "NoAddress", "at Send(Ada)"),
    };

    private SettleLease LapseOf(CommandNumber claim) =>
        ReportOf(claim, OutcomeKind.Retry) with { Error = AttemptError.LeaseExpired, TraceId = 0, Details = null };
}
