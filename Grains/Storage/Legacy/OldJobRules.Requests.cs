using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Storage.Legacy;

/// <content>The commands of clients.</content>
internal readonly partial struct OldJobRules
{
    private const long LiveJobsMax = 20_000_000;
    private const long RowsMax = 40_000_000;
    private const int RequestsMax = 64;
    private const int CancelsReserve = 8;
    private const long RequestAgeMs = 60_000;
    private const int RequestsNewerMin = 4;

    private void Request(ClientCommand command, JobRow? row)
    {
        if (command is CreateJob create)
        {
            if (row is null)
            {
                Write(create, null);
            }

            return;
        }

        if (!Matches(command.IfMatch, row) || (row is not null && !IsNewAndFits(command, row)))
        {
            return;
        }

        var wasClaimed = row?.State == JobState.Retrying || Jobs.IsClaimed(command.Key);
        if (command is UpsertJob upsert && !wasClaimed)
        {
            Write(upsert, row);
        }
        else if (command is CancelJob && row is { IsUnfinished: true })
        {
            Cancel(command, row);
        }
        else if (command is RunJobNow && row is { IsUnfinished: true } && !wasClaimed)
        {
            RunNow(command, row);
        }
        else if (command is RedriveJob && row is { KeepsBody: true })
        {
            Redrive(command, row);
        }
    }

    private static bool Matches(CommandNumber? wanted, JobRow? row) =>
        wanted is not { } version || (version.Value < 0 ? row is null : row?.Version == version);

    private bool IsNewAndFits(ClientCommand command, JobRow row) =>
        (command.RequestId == RequestId.None || row.Requests.AnswerTo(command.RequestId) is null)
        && Kept(row).Count < RequestsMax + (command is CancelJob ? CancelsReserve : 0);

    // The limit of 64 GiB for a vnode is left out: it counted the bytes of the old rows.
    private void Write(WriteJob command, JobRow? old)
    {
        var isValid = JobRow.IsTriggerTime(command.TriggerTime)
            && command.Content.ExpireAfterMs is >= 0 and <= JobRow.TimeMsMax;
        var isFull = (old is null && Jobs.LiveCount + Jobs.FinishedCount >= RowsMax)
            || (old is not { IsUnfinished: true } && Jobs.LiveCount >= LiveJobsMax);
        var isFenced = vnode.Fences.Check(command.Content.Route, command.RouteRevision)?.Code == ErrorCode.RouteDeleted;
        if (!isValid || isFull || isFenced)
        {
            return;
        }

        Wait(command.Key, old, new JobRow
        {
            State = JobState.Scheduled,
            Version = number,
            TriggerTime = command.TriggerTime,
            Due = command.TriggerTime,
            CreatedAt = LogTime,
            Content = command.Content,
            RouteRevision = command.RouteRevision,
            Fingerprint = command.Fingerprint,
            Requests = Remember(old, command, Answer(number, JobState.Scheduled, 0) with { IsNew = old is null }),
        });
    }

    private void Cancel(ClientCommand command, JobRow row)
    {
        if (Jobs.ClaimOf(command.Key) is { } claim)
        {
            var stopped = Answer(row.Version, JobState.Claimed, claim.Attempt) with { Cancel = CancelResult.Stopped };
            Jobs.PutClaim(claim with { IsStopped = true }, row);
            Put(command.Key, row, row with { Requests = Remember(row, command, stopped) });
            return;
        }

        var answer = Answer(row.Version, JobState.Cancelled, row.AttemptCount) with
        {
            Cancel = row.State == JobState.Scheduled ? CancelResult.Won : CancelResult.Stopped,
        };
        Finish(command.Key, row, row with { Requests = Remember(row, command, answer) }, JobState.Cancelled);
    }

    private void RunNow(ClientCommand command, JobRow row) => Wait(command.Key, row, row with
    {
        State = JobState.Scheduled,
        Version = number,
        TriggerTime = command.Time,
        Due = command.Time,
        AttemptCount = 0,
        FailedCount = 0,
        Attempts = [],
        LastStatus = 0,
        LatenessMs = 0,
        Requests = Remember(row, command, Answer(number, JobState.Scheduled, 0)),
    });

    private void Redrive(ClientCommand command, JobRow row)
    {
        var state = row.AttemptCount == 0 ? JobState.Scheduled : JobState.Retrying;
        Wait(command.Key, row, row with
        {
            State = state,
            Due = row.NotBeforeTrigger(command.Time),
            FailedCount = 0,
            RouteRevision = RedriveJob.AnyRevision,
            Content = row.Content with { ExpireAfterMs = 0 },
            FinishedAt = default,
            LastClaim = default,
            Requests = Remember(row, command, Answer(row.Version, state, row.AttemptCount)),
        });
    }

    private JobAnswer Answer(CommandNumber version, JobState state, int attemptCount) =>
        new(ErrorCode.None, version, state) { Offset = number.Index, AttemptCount = attemptCount };

    private RequestMemory Remember(JobRow? row, ClientCommand command, in JobAnswer answer)
    {
        var kept = row is null ? [] : Kept(row);
        if (command.RequestId != RequestId.None)
        {
            kept.Add(new RememberedRequest(command.RequestId, vnode.Clock.Now, answer));
        }

        return RequestMemory.Of([.. kept]);
    }

    /// <summary>A request is forgotten only when it is old and enough newer ones exist.</summary>
    private List<RememberedRequest> Kept(JobRow row)
    {
        var (requests, now) = (row.Requests.Requests, vnode.Clock.Now);
        return [.. requests.Where((request, i) =>
            now - request.Time <= RequestAgeMs || requests.Count - 1 - i < RequestsNewerMin)];
    }
}
