using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>
/// The rules of a vnode's jobs as plainly as can be: one dictionary, no rows, no hashes, no codecs. Written from the
/// rules, not from the state machine.
/// </summary>
internal sealed partial class VnodeModel(JobOptions options)
{
    private readonly List<(LogIndex Index, UnixMs Due)> _inserts = [];
    private readonly Dictionary<RouteKey, CommandNumber> _fences = [];
    private CommandNumber _number;
    private UnixMs _time;
    private UnixMs _lastTime;
    private long _ageMs;

    public SortedDictionary<JobKey, ModelJob> Jobs { get; } = [];

    public UnixMs DueFloor { get; private set; }

    private UnixMs FinishedFloor { get; set; }

    private UnixMs DeadFloor { get; set; }

    public JobAnswer Apply(CommandNumber number, JobCommand command)
    {
        _number = number;
        _time = command.Time;
        var passedMs = _time - _lastTime;
        if (passedMs is > 0 or < -120_000)
        {
            _ageMs += Math.Clamp(passedMs, 0, 120_000);
            _lastTime = _time;
        }

        return command switch
        {
            AdvanceDueFloor floor => MoveDueFloor(floor),
            AdvanceFinishedFloor floors => MoveFinishedFloors(floors),
            FenceRoute fence => Fence(fence),
            _ => ApplyKeyed((KeyedCommand)command),
        };
    }

    private JobAnswer ApplyKeyed(KeyedCommand command)
    {
        Jobs.TryGetValue(command.Key, out var job);
        var repeated = job?.Requests.FindLast(request => request.Id == command.RequestId);
        if (repeated is { } known && known.Id != RequestId.None)
        {
            return known.Answer;
        }

        var isReused = command.RequestId != RequestId.None && !command.RequestId.IsDrawn
            && job?.Requests.Exists(old => !old.Id.IsDrawn && old.Id.Key == command.RequestId.Key) is true;
        if (isReused)
        {
            return No(ErrorCode.KeyReused);
        }

        var isForgotten = command.RequestId.IsDrawn && job?.Forgotten.Exists(old =>
            old.Id.Process == command.RequestId.Process && old.Id.Sequence >= command.RequestId.Sequence) is true;
        if (isForgotten)
        {
            return No(ErrorCode.OutcomeUnknown);
        }

        var isOther = command is ClientCommand { IfMatch: { } match } and not WriteJob
            && job is not null && match != job.Version;
        return isOther ? No(ErrorCode.VersionMismatch) : ApplyToJob(command, job);
    }

    private JobAnswer ApplyToJob(KeyedCommand command, ModelJob? job) => command switch
    {
        CreateJob create => Create(create, job),
        UpsertJob upsert => Upsert(upsert, job),
        CancelJob cancel => Cancel(cancel, job),
        RunJobNow run => RunNow(run, job),
        RedriveJob redrive => Redrive(redrive, job),
        MoveJob move => Move(move, job),
        ClaimJob claim => Claim(claim, job),
        RecordOutcome outcome => Outcome(outcome, job),
        ExpireJob expire => Expire(expire, job),
        EndJobWithoutRoute end => RouteGone(end, job),
        RefileJob refile => Refile(refile, job),
        _ => throw new InvalidOperationException($"{command.Kind}"),
    };

    private JobAnswer Create(CreateJob command, ModelJob? job)
    {
        if (job is null)
        {
            return Write(command, null);
        }

        var isOver = !job.IsLive || job.Claim is { IsStopped: true } || (job.Claim is null && IsExpired(job));
        if (isOver || job.Fingerprint != command.Fingerprint)
        {
            return No(ErrorCode.JobExists);
        }

        if (IsFenced(job.Route, command.RouteRevision))
        {
            return No(ErrorCode.RouteDeleted);
        }

        job.RouteRevision = new CommandNumber(Math.Max(job.RouteRevision.Value, command.RouteRevision.Value));
        return new JobAnswer(ErrorCode.None, job.Version, job.Shown)
        {
            Offset = job.Version.Index,
            TriggerTime = job.Trigger,
            AttemptCount = job.ShownAttempts,
        };
    }

    private bool IsFenced(RouteKey route, CommandNumber revision) =>
        _fences.TryGetValue(route, out var fence) && revision <= fence;

    private JobAnswer Upsert(UpsertJob command, ModelJob? job)
    {
        if (command.IfMatch is { } match && (match.Value == -1 ? job is not null : job?.Version != match))
        {
            return No(ErrorCode.VersionMismatch);
        }

        if (IsTooLate(command, job))
        {
            return No(ErrorCode.TooLate);
        }

        return IsCrowded(command, job) ? No(ErrorCode.TooManyRequests) : Write(command, job);
    }

    private static bool IsTooLate(ClientCommand command, ModelJob? job) =>
        job is { Claim: not null } || (job is { State: JobState.Retrying } && command.IfMatch is null);

    private JobAnswer Write(WriteJob command, ModelJob? old)
    {
        if (IsFenced(command.Content.Route, command.RouteRevision))
        {
            return No(ErrorCode.RouteDeleted);
        }

        if (old is not { IsLive: true } && Jobs.Values.Count(job => job.IsLive) >= options.LiveJobsMax)
        {
            return No(ErrorCode.VNodeFull);
        }

        var written = new ModelJob
        {
            State = JobState.Scheduled,
            Version = _number,
            Trigger = command.TriggerTime,
            Due = command.TriggerTime,
            Created = _time,
            ExpireAfterMs = command.Content.ExpireAfterMs,
            ExpiresAt = command.Content.ExpireAfterMs is > 0 and var afterMs ? command.TriggerTime.Value + afterMs : 0,
            Route = command.Content.Route,
            RouteRevision = command.RouteRevision,
            Mode = command.Content.Mode,
            Fingerprint = command.Fingerprint,
            Meta = command.Content.Meta.ToArray(),
            Requests = old?.Requests ?? [],
            Forgotten = old?.Forgotten ?? [],
        };
        Jobs[command.Key] = written;
        Insert(written);
        return Keep(written, command, new JobAnswer(ErrorCode.None, _number, JobState.Scheduled)
        {
            IsNew = old is null,
            Offset = _number.Index,
            TriggerTime = command.TriggerTime,
            EarlierAttempts = old?.AttemptCount ?? 0,
        });
    }

    private JobAnswer Cancel(CancelJob command, ModelJob? job)
    {
        if (job is null)
        {
            return No(ErrorCode.JobNotFound);
        }

        var isGivenUp = job.State is JobState.Dead or JobState.Unknown;
        if (!job.IsLive && !isGivenUp)
        {
            return No(ErrorCode.Finished);
        }

        if (IsCrowded(command, job, reserve: 8))
        {
            return No(ErrorCode.TooManyRequests);
        }

        var attempts = job.ShownAttempts;
        if (job.Claim is { } claim)
        {
            claim.IsStopped = true;
        }
        else
        {
            End(job, JobState.Cancelled);
        }

        return Keep(job, command, new JobAnswer(ErrorCode.None, job.Version, job.Shown)
        {
            Offset = _number.Index,
            Cancel = isGivenUp ? CancelResult.Erased : attempts > 0 ? CancelResult.Stopped : CancelResult.Won,
            AttemptCount = attempts,
            TriggerTime = job.Trigger,
        });
    }

    private JobAnswer RunNow(RunJobNow command, ModelJob? job)
    {
        if (job is null)
        {
            return No(ErrorCode.JobNotFound);
        }

        if (!job.IsLive)
        {
            return No(job.State == JobState.Delivered ? ErrorCode.MetaDeleted : ErrorCode.Finished);
        }

        if (job.Claim is not null)
        {
            return No(ErrorCode.TooLate);
        }

        if (IsCrowded(command, job))
        {
            return No(ErrorCode.TooManyRequests);
        }

        if (IsFenced(job.Route, command.RouteRevision))
        {
            return No(ErrorCode.RouteDeleted);
        }

        return job.State == JobState.Retrying ? Hasten(command, job) : SetTime(command, job);
    }

    private JobAnswer Hasten(RunJobNow command, ModelJob job)
    {
        if (IsExpired(job))
        {
            return No(ErrorCode.Finished);
        }

        job.Tried = default;
        job.Due = new UnixMs(Math.Max(job.Trigger.Value, Math.Min(command.Time.Value, job.Due.Value)));
        job.RouteRevision = new CommandNumber(Math.Max(job.RouteRevision.Value, command.RouteRevision.Value));
        Insert(job);
        return Keep(job, command, new JobAnswer(ErrorCode.None, job.Version, job.State)
        { Offset = _number.Index, AttemptCount = job.AttemptCount, TriggerTime = job.Trigger });
    }

    private JobAnswer Move(MoveJob command, ModelJob? job)
    {
        if (job is null)
        {
            return No(ErrorCode.JobNotFound);
        }

        if (!job.IsLive)
        {
            return No(ErrorCode.Finished);
        }

        if (IsTooLate(command, job))
        {
            return No(ErrorCode.TooLate);
        }

        if (IsCrowded(command, job))
        {
            return No(ErrorCode.TooManyRequests);
        }

        return IsFenced(job.Route, command.RouteRevision) ? No(ErrorCode.RouteDeleted) : SetTime(command, job);
    }

    private JobAnswer SetTime(RescheduleJob command, ModelJob job)
    {
        var answer = new JobAnswer(ErrorCode.None, _number, JobState.Scheduled)
        { Offset = _number.Index, TriggerTime = command.TriggerTime, EarlierAttempts = job.AttemptCount };
        job.State = JobState.Scheduled;
        job.Version = _number;
        job.Tried = default;
        job.Trigger = command.TriggerTime;
        job.Due = command.TriggerTime;
        job.RouteRevision = new CommandNumber(Math.Max(job.RouteRevision.Value, command.RouteRevision.Value));
        job.ExpiresAt = job.ExpireAfterMs == 0 ? 0 : command.TriggerTime.Value + job.ExpireAfterMs;
        (job.AttemptCount, job.Failed, job.Status, job.Attempts) = (0, 0, 0, []);
        Insert(job);
        return Keep(job, command, answer);
    }

    private JobAnswer Redrive(RedriveJob command, ModelJob? job)
    {
        if (job is null)
        {
            return No(ErrorCode.JobNotFound);
        }

        if (job.State is not (JobState.Dead or JobState.Unknown))
        {
            return No(ErrorCode.NotRedrivable);
        }

        if (IsCrowded(command, job))
        {
            return No(ErrorCode.TooManyRequests);
        }

        job.State = job.AttemptCount > 0 ? JobState.Retrying : JobState.Scheduled;
        job.Due = new UnixMs(Math.Max(command.Time.Value, job.Trigger.Value));
        (job.ExpiresAt, job.ExpireAfterMs, job.Failed, job.UnknownClaim) = (0, 0, 0, default);
        job.Tried = default;
        job.RouteRevision = new CommandNumber(long.MaxValue);
        Insert(job);
        return Keep(job, command, new JobAnswer(ErrorCode.None, job.Version, job.State)
        { Offset = _number.Index, AttemptCount = job.AttemptCount, TriggerTime = job.Trigger });
    }

    private bool IsCrowded(JobCommand command, ModelJob? job, int reserve = 0) =>
        job is not null && !command.RequestId.IsDrawn
        && Remembered(job).Count(request => !request.Id.IsDrawn) >= options.RequestsMax + reserve;

    private List<(RequestId Id, long AgeMs, JobAnswer Answer)> Remembered(ModelJob job) =>
        job.Requests.Where((request, i) =>
        {
            var ageMs = _ageMs - request.AgeMs;
            var newer = job.Requests.Skip(i + 1).Count(other => other.Id.IsDrawn == request.Id.IsDrawn);
            return request.Id.IsDrawn
                ? ageMs <= options.DrawnAgeMs && newer + 1 < options.DrawnMax
                : ageMs <= options.RequestAgeMs || newer < options.RequestsNewerMin;
        }).ToList();

    private JobAnswer Keep(ModelJob job, JobCommand command, JobAnswer answer)
    {
        var kept = Remembered(job);
        job.Forgotten.RemoveAll(old => _ageMs - job.Forgotten
            .Where(other => other.Id.Process == old.Id.Process).Max(other => other.AgeMs) > options.MarkAgeMs);
        job.Forgotten.AddRange(job.Requests
            .Where(request => request.Id.IsDrawn && !kept.Contains(request))
            .Where(request => _ageMs - request.AgeMs <= options.MarkAgeMs)
            .Select(request => (request.Id, request.AgeMs)));
        job.Requests = kept;
        job.Requests.Add((command.RequestId, _ageMs, answer));
        return answer;
    }

    private static JobAnswer No(ErrorCode code) => new(code);
}
