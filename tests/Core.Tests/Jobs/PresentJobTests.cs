using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>What a request is answered that meets a job of its id.</summary>
public sealed class PresentJobTests
{
    private readonly AVnode _vnode = new();

    [Fact]
    public void The_same_create_again_answers_with_the_waiting_job_and_its_trigger_time()
    {
        var version = _vnode.Create("a", delayMs: 5_000);
        var hash = _vnode.Machine.ContentHash;

        var answer = _vnode.Apply(_vnode.CreateOf("a", delayMs: 5_000));

        Assert.Equal((ErrorCode.None, false, version), (answer.Code, answer.IsNew, answer.Version));
        Assert.Equal((JobState.Scheduled, _vnode.Now + 5_000), (answer.State, answer.TriggerTime));
        Assert.Equal(hash, _vnode.Machine.ContentHash);
    }

    [Theory]
    [InlineData(JobState.Delivered)]
    [InlineData(JobState.Dead)]
    [InlineData(JobState.Unknown)]
    [InlineData(JobState.Cancelled)]
    [InlineData(JobState.Expired)]
    public void A_create_over_a_finished_job_is_refused_and_says_what_is_there(JobState state)
    {
        var created = _vnode.Now;
        var first = _vnode.CreateOf("a").With(expireAfterMs: 60_000) with { Fingerprint = 5 };
        var version = _vnode.Apply(first).Version;
        End("a", state);
        _vnode.Now += 100;

        var same = _vnode.Apply(first with { RequestId = _vnode.NewRequest() });
        var other = _vnode.Apply(first with { RequestId = _vnode.NewRequest(), Fingerprint = 6 });
        var repeated = _vnode.Apply(first);

        Assert.Equal((ErrorCode.JobExists, state, version), (same.Code, same.State, same.Version));
        Assert.Equal((true, created), (same.HasSameContent, same.CreatedAt));
        Assert.Equal((ErrorCode.JobExists, false), (other.Code, other.HasSameContent));
        Assert.True(repeated.IsOk && repeated.IsNew);
        Assert.Equal(state, _vnode.StateOf("a"));
    }

    [Fact]
    public void A_create_over_a_job_that_is_stopped_or_too_late_is_refused_for_neither_will_run()
    {
        _vnode.Create("stopped");
        _vnode.Claim("stopped");
        _vnode.Ask(JobCommandKind.Cancel, "stopped");
        _vnode.Apply(_vnode.CreateOf("late").With(expireAfterMs: 1_000) with { Fingerprint = 5 });
        _vnode.Now += 1_001;

        var stopped = _vnode.Apply(_vnode.CreateOf("stopped") with { TriggerTime = _vnode.Now - 1_001 });
        var late = _vnode.Apply(_vnode.CreateOf("late").With(expireAfterMs: 1_000) with { Fingerprint = 5 });

        Assert.Equal((ErrorCode.JobExists, JobState.Claimed), (stopped.Code, stopped.State));
        Assert.Equal((ErrorCode.JobExists, JobState.Expired, true), (late.Code, late.State, late.HasSameContent));
    }

    [Fact]
    public void The_same_create_again_accepts_the_job_for_the_route_that_has_the_name_now()
    {
        _vnode.Apply(_vnode.CreateOf("a") with { RouteRevision = new(4) });

        Assert.True(_vnode.Apply(_vnode.CreateOf("a") with { RouteRevision = new(9) }).IsOk);

        Assert.True(_vnode.Apply(_vnode.ClaimOf("a") with { RouteCreated = new(8) }).IsOk);
    }

    [Fact]
    public void A_finished_job_is_scheduled_again_by_its_version_once()
    {
        var version = _vnode.Create("a");
        End("a", JobState.Delivered);

        var again = _vnode.Apply(_vnode.UpsertOf("a", ifMatch: version));
        var repeat = _vnode.Apply(_vnode.UpsertOf("a", ifMatch: version));

        Assert.Equal((ErrorCode.None, false, 1), (again.Code, again.IsNew, again.EarlierAttempts));
        Assert.Equal(ErrorCode.VersionMismatch, repeat.Code);
    }

    [Fact]
    public void A_retrying_job_is_replaced_only_by_its_version_and_the_answer_tells_of_its_attempts()
    {
        var version = _vnode.Create("a");
        _vnode.Resolve("a", _vnode.Claim("a"), OutcomeKind.Retry);

        Assert.Equal(ErrorCode.TooLate, _vnode.Apply(_vnode.UpsertOf("a")).Code);
        var replaced = _vnode.Apply(_vnode.UpsertOf("a", delayMs: 9_000, ifMatch: version));

        Assert.Equal((ErrorCode.None, _vnode.Last, 1), (replaced.Code, replaced.Version, replaced.EarlierAttempts));
        Assert.Equal((JobState.Scheduled, 0), (_vnode.StateOf("a"), _vnode.Get("a")!.AttemptCount));
        Assert.Equal(["a"], _vnode.Due());
    }

    [Fact]
    public void A_job_with_an_attempt_under_way_is_not_replaced_by_its_version_either()
    {
        var version = _vnode.Create("a");
        _vnode.Claim("a");

        Assert.Equal(ErrorCode.TooLate, _vnode.Apply(_vnode.UpsertOf("a")).Code);
        Assert.Equal(ErrorCode.TooLate, _vnode.Apply(_vnode.UpsertOf("a", ifMatch: version)).Code);
        Assert.Equal(ErrorCode.TooLate, _vnode.Apply(Moved("a", 9_000, version)).Code);
        Assert.Equal(ErrorCode.TooLate, _vnode.Ask(JobCommandKind.RunNow, "a").Code);
    }

    [Fact]
    public void Run_now_brings_the_next_attempt_of_a_retrying_job_forward_under_its_version()
    {
        var version = _vnode.Create("a");
        _vnode.Resolve("a", _vnode.Claim("a"), OutcomeKind.Retry);
        var salt = SaltOfNextClaim();
        _vnode.Resolve("a", _vnode.Last, OutcomeKind.Retry);
        _vnode.Now += 10;

        var run = _vnode.Ask(JobCommandKind.RunNow, "a");

        Assert.Equal((ErrorCode.None, version, JobState.Retrying, 2), (
            run.Code, run.Version, run.State, run.AttemptCount));
        Assert.Equal(_vnode.Now, _vnode.Get("a")!.Due);
        Assert.Equal(salt, SaltOfNextClaim());
    }

    [Fact]
    public void Run_now_never_promises_an_attempt_of_a_job_that_is_too_late()
    {
        _vnode.Apply(_vnode.CreateOf("a").With(expireAfterMs: 1_000));
        _vnode.Resolve("a", _vnode.Claim("a"), OutcomeKind.Retry);
        _vnode.Now += 1_001;

        var run = _vnode.Ask(JobCommandKind.RunNow, "a");

        Assert.Equal((ErrorCode.Finished, JobState.Expired), (run.Code, run.State));
    }

    [Fact]
    public void A_move_changes_the_trigger_time_and_nothing_else()
    {
        _vnode.Apply(_vnode.CreateOf("a", delayMs: 1_000).With(expireAfterMs: 500, mode: DeliveryMode.AtMostOnce));
        var before = _vnode.Get("a")!;

        var moved = _vnode.Apply(Moved("a", 60_000));

        Assert.Equal((ErrorCode.None, false, _vnode.Last, _vnode.Now + 60_000), (
            moved.Code, moved.IsNew, moved.Version, moved.TriggerTime));
        var after = _vnode.Get("a")!;
        Assert.Equal(
            before with
            {
                Version = moved.Version,
                TriggerTime = moved.TriggerTime,
                Due = moved.TriggerTime,
                Content = before.Content with { Meta = after.Content.Meta },
            },
            after);
        Assert.Equal(before.Content.Meta.ToArray(), after.Content.Meta.ToArray());
        Assert.Equal(ErrorCode.VersionMismatch, _vnode.Apply(Moved("a", 1, before.Version)).Code);
    }

    [Fact]
    public void A_move_is_refused_where_there_is_nothing_to_move()
    {
        Assert.Equal(ErrorCode.JobNotFound, _vnode.Apply(Moved("a", 1)).Code);
        var version = _vnode.Create("a");
        _vnode.Resolve("a", _vnode.Claim("a"), OutcomeKind.Retry);
        Assert.Equal(ErrorCode.TooLate, _vnode.Apply(Moved("a", 1)).Code);
        Assert.Equal(1, _vnode.Apply(Moved("a", 1, version)).EarlierAttempts);
        _vnode.Ask(JobCommandKind.Cancel, "a");
        Assert.Equal(ErrorCode.Finished, _vnode.Apply(Moved("a", 1)).Code);
    }

    [Theory]
    [InlineData(JobState.Dead)]
    [InlineData(JobState.Unknown)]
    public void A_delete_of_a_dead_or_unknown_job_erases_its_body_for_good(JobState state)
    {
        _vnode.Create("a");
        End("a", state);
        Assert.False(_vnode.Get("a")!.Content.Meta.IsEmpty);

        var erased = _vnode.Ask(JobCommandKind.Cancel, "a");
        _vnode.Restart();

        Assert.Equal((ErrorCode.None, CancelResult.Erased, 1), (erased.Code, erased.Cancel, erased.AttemptCount));
        var job = _vnode.Get("a")!;
        Assert.Equal((JobState.Cancelled, true, 1), (job.State, job.Content.Meta.IsEmpty, job.Attempts.Count));
        Assert.Equal(ErrorCode.NotRedrivable, _vnode.Ask(JobCommandKind.Redrive, "a").Code);
        Assert.Equal(ErrorCode.Finished, _vnode.Ask(JobCommandKind.Cancel, "a").Code);
    }

    [Fact]
    public void Each_version_has_the_random_number_of_its_command_and_each_attempt_of_it_the_same()
    {
        _vnode.Create("a");
        var first = SaltOfNextClaim();
        Assert.True(_vnode.Apply(_vnode.ClaimOf("a", supersedes: _vnode.Last)).IsOk);
        Assert.Equal(first, _vnode.Effects[^1].Salt);
        _vnode.Resolve("a", _vnode.Last, OutcomeKind.Dead);
        _vnode.Restart();
        _vnode.Ask(JobCommandKind.Redrive, "a");
        Assert.Equal(first, SaltOfNextClaim());
        _vnode.Resolve("a", _vnode.Last, OutcomeKind.Complete);

        _vnode.Apply(_vnode.UpsertOf("a"));
        var second = SaltOfNextClaim();
        _vnode.Resolve("a", _vnode.Last, OutcomeKind.Release);
        _vnode.Apply(Moved("a", 0));
        var third = SaltOfNextClaim();
        _vnode.Resolve("a", _vnode.Last, OutcomeKind.Release);
        _vnode.Ask(JobCommandKind.RunNow, "a");

        Assert.Equal(4, new HashSet<ulong> { first, second, third, SaltOfNextClaim() }.Count);
    }

    private ulong SaltOfNextClaim()
    {
        _vnode.Now = _vnode.Get("a")!.Due > _vnode.Now ? _vnode.Get("a")!.Due : _vnode.Now;
        _vnode.Claim("a");
        return Assert.Single(_vnode.Effects, effect => effect.Kind == JobEffectKind.Claimed).Salt;
    }

    private ClientCommand Moved(string id, long delayMs, CommandNumber? ifMatch = null) =>
        _vnode.AskOf(JobCommandKind.Move, id, delayMs) with { IfMatch = ifMatch };

    private void End(string id, JobState state)
    {
        switch (state)
        {
            case JobState.Delivered:
                _vnode.Resolve(id, _vnode.Claim(id), OutcomeKind.Complete);
                break;
            case JobState.Dead:
                _vnode.Resolve(id, _vnode.Claim(id), OutcomeKind.Dead);
                break;
            case JobState.Unknown:
                _vnode.Resolve(id, _vnode.Claim(id, DeliveryMode.AtMostOnce), OutcomeKind.Unknown);
                break;
            case JobState.Cancelled:
                _vnode.Ask(JobCommandKind.Cancel, id);
                break;
            default:
                _vnode.Now += 60_001;
                _vnode.OnVersion(JobCommandKind.Expire, id);
                break;
        }

        Assert.Equal(state, _vnode.StateOf(id));
    }
}
