namespace TimeMachine.Core.Jobs;

/// <content>What clients write: create and upsert; the answers to clients.</content>
public sealed partial class JobStateMachine
{
    /// <summary>
    /// The latest time and the longest span, so that sums of them never overflow: beyond the year 140,000.
    /// </summary>
    internal const long TimeMsMax = 1L << 52;

    /// <summary>
    /// A create never answers with success for a job that will not run: over a finished job only a repeat of the very
    /// same request does, since the same fields can be a new wish.
    /// </summary>
    private JobAnswer Create(JobCommand command)
    {
        var row = Find(command.Key);
        if (row is null)
        {
            return CheckWrite(command, null) is { } refused ? refused : Write(command, null);
        }

        if (TryRepeat(row, command, out var repeated))
        {
            return repeated;
        }

        var isSame = row.Fingerprint == command.Fingerprint;
        if (isSame && IsToRun(command.Key, row))
        {
            return CheckRoute(row.Route, command) ?? Present(command, row);
        }

        return Refused(ErrorCode.JobExists, command.Key, row) with
        {
            State = row.IsUnfinished && IsOverdue(command.Key, row) ? JobState.Expired : StateOf(command.Key, row),
            CreatedAt = row.CreatedAt,
            HasSameContent = isSame,
        };
    }

    private JobAnswer Upsert(JobCommand command)
    {
        var row = Find(command.Key);
        if (row is not null && TryRepeat(row, command, out var repeated))
        {
            return repeated;
        }

        if (CheckVersion(command, row) is { } mismatch)
        {
            return mismatch;
        }

        var refused = row is null ? null : CheckReplace(command, row);
        return (refused ?? CheckWrite(command, row)) is { } refusal ? refusal : Write(command, row);
    }

    /// <summary>Writes a new version: its number is this command's.</summary>
    private JobAnswer Write(JobCommand command, JobRow? old)
    {
        if (old is not null && old.IsUnfinished)
        {
            EmitDisarmed(command.Key, old);
        }

        var answer = Written(command, old);
        var next = new JobRow
        {
            State = JobState.Scheduled,
            Version = _number,
            Salt = command.Salt,
            TriggerTime = command.TriggerTime,
            Due = command.TriggerTime,
            CreatedAt = command.Time,
            Route = command.Route,
            RouteRevision = command.RouteRevision,
            Mode = command.Mode,
            ExpireAfterMs = command.ExpireAfterMs,
            Fingerprint = command.Fingerprint,
            Meta = command.Meta,
            Trace = command.Trace,
            Requests = Remember(old, command, answer),
        };
        Wait(command.Key, old, next);
        _output.CreatedCount += old is { IsUnfinished: true } ? 0 : 1;
        return answer;
    }

    /// <summary>
    /// The job as it is. It is accepted anew: its route may have been deleted and made again since, and would not send
    /// what an earlier life of it accepted.
    /// </summary>
    private JobAnswer Present(JobCommand command, JobRow row)
    {
        if (row.RouteRevision < command.RouteRevision)
        {
            PutRow(command.Key, row, row with { RouteRevision = command.RouteRevision });
        }

        return new JobAnswer(ErrorCode.None, row.Version, StateOf(command.Key, row))
        {
            Offset = row.Version.Index,
            TriggerTime = row.TriggerTime,
            AttemptCount = AttemptsOf(command.Key, row),
        };
    }

    /// <summary>Whether the job is still to be delivered: not over, not stopped and not too late.</summary>
    private bool IsToRun(JobKey key, JobRow row)
    {
        var isStopped = _claims.TryGetValue(key, out var claim) && claim.IsStopped;
        return row.IsUnfinished && !isStopped && !IsOverdue(key, row);
    }

    /// <summary>Whether the job waits, and is of no use any more: nothing of it will be sent.</summary>
    private bool IsOverdue(JobKey key, JobRow row) => IsExpired(row) && !_claims.ContainsKey(key);

    /// <summary>Whether what is asked may be written at all; null if it may.</summary>
    private JobAnswer? CheckWrite(JobCommand command, JobRow? old)
    {
        if (!IsTime(command.TriggerTime) || command.ExpireAfterMs is < 0 or > TimeMsMax)
        {
            return new JobAnswer(ErrorCode.InvalidRequest);
        }

        return CheckRoute(command.Route, command)
            ?? CheckDatabase(command, old)
            ?? (IsFull(command, old) ? new JobAnswer(ErrorCode.VNodeFull) : null);
    }

    /// <summary>Whether the database takes no new job; a job that is unfinished may be changed all the same.</summary>
    private static JobAnswer? CheckDatabase(JobCommand command, JobRow? old) =>
        old is not { IsUnfinished: true } && command.Terms.Refusal != ErrorCode.None
            ? new JobAnswer(command.Terms.Refusal)
            : null;

    private static bool IsTime(UnixMs time) => time.Value is > 0 and <= TimeMsMax;

    /// <summary>
    /// Whether the route was deleted since the leader looked it up, or may have been; null if it was not.
    /// </summary>
    private JobAnswer? CheckRoute(RouteKey route, JobCommand command)
    {
        if (_fences.TryGetValue(route, out var fence) && command.RouteRevision <= fence)
        {
            return new JobAnswer(ErrorCode.RouteDeleted);
        }

        return command.RouteRevision < RouteFloor ? new JobAnswer(ErrorCode.ProposalLost) : null;
    }

    /// <summary>Judged by what is applied, never by what a disk holds: every replica says the same.</summary>
    private bool IsFull(JobCommand command, JobRow? old)
    {
        var isNewRow = old is null && LiveCount + FinishedCount >= _options.RowsMax;
        var isNewLive = old is not { IsUnfinished: true } && LiveCount >= _options.LiveJobsMax;
        var isNewRoute = !_routes.ContainsKey(command.Route) && _routes.Count >= _options.RoutesMax;
        var isTooLong = RowBytes + command.Key.Bytes.Length + command.Meta.Length > _options.BytesMax;
        return isNewRow || isNewLive || isNewRoute || isTooLong;
    }

    /// <summary>Whether the job has another version than the request names; null if it has not.</summary>
    private JobAnswer? CheckVersion(JobCommand command, JobRow? row)
    {
        var isMeant = command.IfMatch switch
        {
            null => true,
            { Value: < 0 } => row is null,
            { } wanted => row is not null && row.Version == wanted,
        };
        return isMeant ? null : Refused(ErrorCode.VersionMismatch, command.Key, row);
    }

    /// <summary>
    /// Whether a new version may take the place of the present one; null if it may. While an attempt is under way it
    /// may not. Of a job that was sent before, a recipient can get both versions: the client must name the one that
    /// it replaces, and learns of the earlier attempts.
    /// </summary>
    private JobAnswer? CheckReplace(JobCommand command, JobRow row)
    {
        var isKnown = command.IfMatch is not null;
        if (_claims.ContainsKey(command.Key) || (row.State == JobState.Retrying && !isKnown))
        {
            return Refused(ErrorCode.TooLate, command.Key, row);
        }

        return CheckMemory(command, row);
    }

    /// <summary>Whether the job can remember one request more; null if it can.</summary>
    private JobAnswer? CheckMemory(JobCommand command, JobRow row, int reserve = 0) =>
        !command.RequestId.IsDrawn && row.Requests.IsFull(_clock.Now, _options, reserve)
            ? Refused(ErrorCode.TooManyRequests, command.Key, row)
            : null;

    private JobAnswer Written(JobCommand command, JobRow? old) => new(ErrorCode.None, _number, JobState.Scheduled)
    {
        IsNew = old is null,
        Offset = _number.Index,
        TriggerTime = command.TriggerTime,
        EarlierAttempts = old?.AttemptCount ?? 0,
    };

    private JobAnswer Refused(ErrorCode code, JobKey key, JobRow? row) => row is null
        ? new JobAnswer(code)
        : new JobAnswer(code, row.Version, StateOf(key, row)) { AttemptCount = AttemptsOf(key, row) };

    private JobState StateOf(JobKey key, JobRow row) => _claims.ContainsKey(key) ? JobState.Claimed : row.State;

    private int AttemptsOf(JobKey key, JobRow row) =>
        _claims.TryGetValue(key, out var claim) ? claim.Attempt : row.AttemptCount;

    /// <summary>Whether the request, or another one with its key, was answered before.</summary>
    private bool TryRepeat(JobRow row, JobCommand command, out JobAnswer answer)
    {
        answer = default;
        if (command.RequestId == RequestId.None || row.Requests.AnswerTo(command.RequestId) is not { } known)
        {
            return false;
        }

        answer = known.IsOk ? known : Refused(known.Code, command.Key, row);
        return true;
    }

    private RequestMemory Remember(JobRow? row, JobCommand command, in JobAnswer answer) =>
        (row?.Requests ?? RequestMemory.Empty).With(command.RequestId, _clock.Now, answer, _options);
}
