using TimeMachine.Core.Jobs;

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

        switch (command.Kind)
        {
            case JobCommandKind.AdvanceDueFloor:
                return MoveDueFloor(command);
            case JobCommandKind.AdvanceFinishedFloor:
                return MoveFinishedFloors(command);
            case JobCommandKind.FenceRoute:
                return Fence(command);
            default:
                break;
        }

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

        var isChange = command.Kind is JobCommandKind.Cancel or JobCommandKind.RunNow or JobCommandKind.Redrive
            or JobCommandKind.Move;
        var isOther = isChange && job is not null && command.IfMatch is { } match && match != job.Version;
        return isOther ? No(ErrorCode.VersionMismatch) : ApplyToJob(command, job);
    }

    private JobAnswer ApplyToJob(JobCommand command, ModelJob? job) => command.Kind switch
    {
        JobCommandKind.Create => Create(command, job),
        JobCommandKind.Upsert => Upsert(command, job),
        JobCommandKind.Cancel => Cancel(command, job),
        JobCommandKind.RunNow => RunNow(command, job),
        JobCommandKind.Redrive => Redrive(command, job),
        JobCommandKind.Move => Move(command, job),
        JobCommandKind.Claim => Claim(command, job),
        JobCommandKind.Outcome => Outcome(command, job),
        JobCommandKind.Expire => Expire(command, job),
        JobCommandKind.RouteGone => RouteGone(command, job),
        JobCommandKind.Refile => Refile(command, job),
        _ => throw new InvalidOperationException($"{command.Kind}"),
    };

    private JobAnswer Create(JobCommand command, ModelJob? job)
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

        if (IsFenced(job.Route, command))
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

    private bool IsFenced(RouteKey route, JobCommand command) =>
        _fences.TryGetValue(route, out var fence) && command.RouteRevision <= fence;

    private JobAnswer Upsert(JobCommand command, ModelJob? job)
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

    private static bool IsTooLate(JobCommand command, ModelJob? job) =>
        job is { Claim: not null } || (job is { State: JobState.Retrying } && command.IfMatch is null);

    private JobAnswer Write(JobCommand command, ModelJob? old)
    {
        if (IsFenced(command.Route, command))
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
            ExpireAfterMs = command.ExpireAfterMs,
            ExpiresAt = command.ExpireAfterMs == 0 ? 0 : command.TriggerTime.Value + command.ExpireAfterMs,
            Route = command.Route,
            RouteRevision = command.RouteRevision,
            Mode = command.Mode,
            Fingerprint = command.Fingerprint,
            Meta = command.Meta.ToArray(),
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

    private JobAnswer Cancel(JobCommand command, ModelJob? job)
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

    private JobAnswer RunNow(JobCommand command, ModelJob? job)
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

        if (IsFenced(job.Route, command))
        {
            return No(ErrorCode.RouteDeleted);
        }

        return job.State == JobState.Retrying ? Hasten(command, job) : SetTime(command, job);
    }

    private JobAnswer Hasten(JobCommand command, ModelJob job)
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

    private JobAnswer Move(JobCommand command, ModelJob? job)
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

        return IsFenced(job.Route, command) ? No(ErrorCode.RouteDeleted) : SetTime(command, job);
    }

    private JobAnswer SetTime(JobCommand command, ModelJob job)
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

    private JobAnswer Redrive(JobCommand command, ModelJob? job)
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
