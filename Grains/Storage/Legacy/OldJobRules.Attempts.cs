using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Storage.Legacy;

/// <content>The commands of a leader about one version of a job.</content>
internal readonly partial struct OldJobRules
{
    private const int ClaimLeadMs = 20;
    private const int ClaimsMax = 8_192;
    private const int AttemptsKept = 16;

    private void Change(VersionCommand command, JobRow row)
    {
        var isWaiting = row.IsUnfinished && !Jobs.IsClaimed(command.Key);
        if (command is ClaimJob claim && MayClaim(claim, row))
        {
            Claim(claim, row);
        }
        else if (command is RecordOutcome outcome)
        {
            Record(outcome, row);
        }
        else if (command is ExpireJob && isWaiting && IsExpired(row))
        {
            Finish(command.Key, row, row, JobState.Expired);
        }
        else if (command is EndJobWithoutRoute && isWaiting)
        {
            EndForRoute(command.Key, row);
        }
        else if (command is RefileJob refile && isWaiting && row.InBacklog != refile.ToBacklog)
        {
            var next = row with { InBacklog = refile.ToBacklog };
            NoteUnlessInBacklog(next);
            Put(command.Key, row, next);
        }
    }

    private bool IsExpired(JobRow row) => row.Content.ExpireAfterMs > 0 && LogTime > row.ExpiresAt;

    private bool MayClaim(ClaimJob command, JobRow row)
    {
        var isModeOfJob = command.Mode != DeliveryMode.RouteDefault
            && (row.Content.Mode == DeliveryMode.RouteDefault || row.Content.Mode == command.Mode);
        var isFree = Jobs.ClaimOf(command.Key) is { } open
            ? open is { Mode: DeliveryMode.AtLeastOnce, IsStopped: false } && open.Number == command.Supersedes
            : command.Supersedes == CommandNumber.None && Jobs.ClaimCount < ClaimsMax;
        return row.IsUnfinished && isModeOfJob && isFree && command.Time >= row.Due - ClaimLeadMs && !IsExpired(row);
    }

    private void Claim(ClaimJob command, JobRow row)
    {
        if (row.RouteRevision < command.RouteCreated)
        {
            EndForRoute(command.Key, DropInherited(command.Key, row));
            return;
        }

        if (command.Attempt != Jobs.AttemptsOf(command.Key, row) + 1)
        {
            return;
        }

        row = DropInherited(command.Key, row);
        var claim = new OpenClaim
        {
            Key = command.Key,
            Version = row.Version,
            Number = number,
            Attempt = command.Attempt,
            Mode = command.Mode,
            RouteRevision = command.RouteRevision,
            TimeoutMs = command.TimeoutMs,
            AttemptsMax = command.AttemptsMax,
            GiveUpAt = OldFields.Never,
            At = command.Time,
            SendBy = command.SendBy,
            Place = JobPlace.Of(row),
            Route = row.Route,
            RowState = row.State,
        };
        Jobs.PutClaim(claim, row);
    }

    private JobRow DropInherited(JobKey key, JobRow row)
    {
        if (Jobs.ClaimOf(key) is not { } inherited)
        {
            return row;
        }

        Jobs.DropClaim(key, row);
        var lost = new AttemptRecord(inherited.Attempt, inherited.At, 0, AttemptError.LeaderLost, 0);
        var next = row with { State = JobState.Retrying, AttemptCount = lost.Number, Attempts = With(row, lost) };
        Put(key, row, next);
        return next;
    }

    private void EndForRoute(JobKey key, JobRow row)
    {
        var attempt = new AttemptRecord(row.AttemptCount + 1, LogTime, 0, AttemptError.RouteDeleted, 0);
        Finish(key, row, row with { Attempts = With(row, attempt) }, JobState.Dead);
    }

    private void Record(RecordOutcome command, JobRow row)
    {
        if (Jobs.ClaimOf(command.Key) is not { } claim || claim.Number != command.Claim)
        {
            RecordLate(command, row);
            return;
        }

        if (command.Outcome == OutcomeKind.Abandon && !claim.IsStopped)
        {
            return;
        }

        Jobs.DropClaim(command.Key, row);
        if (command.Outcome != OutcomeKind.Release)
        {
            EndAttempt(command, row, claim);
        }
        else if (claim.IsStopped)
        {
            Finish(command.Key, row, row, JobState.Cancelled);
        }
        else
        {
            NoteUnlessInBacklog(row);
        }
    }

    private void EndAttempt(RecordOutcome command, JobRow row, OpenClaim claim)
    {
        var next = WithResponse(command, row) with
        {
            AttemptCount = claim.Attempt,
            Attempts = With(row, RecordOf(command, claim.Attempt)),
            FailedCount = row.FailedCount + (command.Outcome == OutcomeKind.Complete ? 0 : 1),
            LastClaim = claim.Number,
        };
        var state = command.Outcome switch
        {
            OutcomeKind.Complete => JobState.Delivered,
            _ when claim.IsStopped => JobState.Cancelled,
            OutcomeKind.Dead => JobState.Dead,
            _ when claim.Mode == DeliveryMode.AtMostOnce && !command.WroteNothing => JobState.Unknown,
            _ => next.FailedCount >= claim.AttemptsMax ? JobState.Dead : JobState.Retrying,
        };
        if (state == JobState.Retrying)
        {
            Wait(command.Key, row, next with { State = state, Due = command.Due > row.Due ? command.Due : row.Due });
        }
        else
        {
            Finish(command.Key, row, next, state);
        }
    }

    /// <summary>The real outcome of an attempt corrects a job that was recorded as unknown.</summary>
    private void RecordLate(RecordOutcome command, JobRow row)
    {
        if (row.State != JobState.Unknown || row.LastClaim != command.Claim
            || command.Outcome is not (OutcomeKind.Complete or OutcomeKind.Dead))
        {
            return;
        }

        var attempts = new List<AttemptRecord>(row.Attempts);
        if (attempts.FindLastIndex(attempt => attempt.Number == row.AttemptCount) is >= 0 and var last)
        {
            attempts[last] = RecordOf(command, row.AttemptCount);
        }

        var state = command.Outcome == OutcomeKind.Complete ? JobState.Delivered : JobState.Dead;
        Finish(command.Key, row, WithResponse(command, row) with { Attempts = attempts }, state);
    }

    private void NoteUnlessInBacklog(JobRow row)
    {
        if (!row.InBacklog)
        {
            vnode.NoteDue(row.Due);
        }
    }

    private static JobRow WithResponse(RecordOutcome command, JobRow row) => row with
    {
        LastStatus = command.HttpStatus,
        LatenessMs = Math.Max(0, command.At - (row.Due > row.CreatedAt ? row.Due : row.CreatedAt)),
    };

    private static AttemptRecord RecordOf(RecordOutcome command, int attempt) =>
        new(attempt, command.At, command.HttpStatus, command.Error, command.DurationMs);

    private static AttemptRecord[] With(JobRow row, AttemptRecord attempt) =>
        [.. row.Attempts.Append(attempt).TakeLast(AttemptsKept)];
}
