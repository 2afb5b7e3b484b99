using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Settles a claim. The job is then finished, or waits for its next attempt.</summary>
public record RecordOutcome : VersionCommand
{
    private const byte NothingFlag = 1;
    private const byte KeepFlag = 2;
    private const byte MessageFlag = 4;
    private const byte TraceFlag = 8;
    private const byte DetailsFlag = 16;
    private const byte ProgressFlag = 32;
    private const byte HoursFlag = 64;

    /// <summary>The delay with which a worker that stops postpones its jobs, in ms. No postponement is shorter.
    /// </summary>
    private const int StopDelayMs = 1_000;

    public override JobCommandKind Kind => JobCommandKind.Outcome;

    /// <summary>The claim's number. The outcome of an older claim is ignored.</summary>
    public CommandNumber Claim { get; init; }

    public OutcomeKind Outcome { get; init; }

    /// <summary>When the request was sent.</summary>
    public UnixMs At { get; init; }

    /// <summary>The response's status; 0 if there was none.</summary>
    public ushort HttpStatus { get; init; }

    public AttemptError Error { get; init; }

    /// <summary>The time from the request to the outcome, in ms.</summary>
    public int DurationMs { get; init; }

    /// <summary>When the next attempt is due, if there is one.</summary>
    public UnixMs Due { get; init; }

    /// <summary>Whether it is certain that no byte was written. Then the attempt does not count.</summary>
    public bool WroteNothing { get; init; }

    /// <summary>Whether the job keeps its meta and attempts if this outcome makes it delivered.</summary>
    public bool KeepsDelivered { get; init; }

    /// <inheritdoc cref="AttemptRecord.Message"/>
    public string? Message { get; init; }

    /// <inheritdoc cref="AttemptRecord.TraceId"/>
    public UInt128 TraceId { get; init; }

    /// <inheritdoc cref="AttemptRecord.Details"/>
    public AttemptDetails? Details { get; init; }

    /// <summary>The worker's last progress; null to keep the stored one.</summary>
    public string? Progress { get; init; }

    /// <summary>When the route has opened, if the job was due before that; otherwise 0. Lateness counts from there.
    /// </summary>
    public UnixMs OpenedAt { get; init; }

    /// <summary>How long the route was closed since the job's first attempt, in ms. It extends the time for retries.
    /// </summary>
    public long ClosedMs { get; init; }

    private protected override int ResponseMs => HttpStatus == 0 ? 0 : DurationMs;

    private protected bool IsForReplay => KeepsDelivered && Outcome == OutcomeKind.Complete;

    private bool HasHours => OpenedAt != default || ClosedMs != 0;

    private int Flags => (WroteNothing ? NothingFlag : 0) | (KeepsDelivered ? KeepFlag : 0)
        | (string.IsNullOrEmpty(Message) ? 0 : MessageFlag) | (TraceId == 0 ? 0 : TraceFlag)
        | (Details is null ? 0 : DetailsFlag) | (Progress is null ? 0 : ProgressFlag) | (HasHours ? HoursFlag : 0);

    internal static T Read<T>(in CommandHead head, ref ByteReader reader)
        where T : RecordOutcome, new()
    {
        var outcome = new T
        {
            Head = head,
            Key = reader.Key(),
            Version = reader.Number(),
            Claim = reader.Number(),
            Outcome = (OutcomeKind)reader.Closed((byte)OutcomeKind.Complete, (byte)OutcomeKind.Postpone),
            At = reader.Time(),
            HttpStatus = reader.U16(),
            Error = (AttemptError)reader.Closed(0, (byte)AttemptError.Declined),
            DurationMs = reader.VarInt(),
            Due = reader.Time(),
            WroteNothing = reader.Closed(0, (2 * HoursFlag) - 1) is var flags && (flags & NothingFlag) != 0,
            KeepsDelivered = (flags & KeepFlag) != 0,
            Message = (flags & MessageFlag) == 0 ? null : reader.Message(),
            TraceId = (flags & TraceFlag) == 0 ? 0 : reader.U128(),
            Details = (flags & DetailsFlag) == 0 ? null : AttemptDetails.Read(ref reader),
            Progress = (flags & ProgressFlag) == 0 ? null : reader.Progress(),
            OpenedAt = (flags & HoursFlag) == 0 ? default : reader.Time(),
            ClosedMs = (flags & HoursFlag) == 0 ? 0 : reader.VarI64(),
        };
        if (outcome.Flags != flags)
        {
            reader.Fail();
        }

        return outcome;
    }

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.VarI64(Version.Value);
        writer.VarI64(Claim.Value);
        writer.U8((byte)Outcome);
        writer.VarI64(At.Value);
        writer.U16(HttpStatus);
        writer.U8((byte)Error);
        writer.VarInt(DurationMs);
        writer.VarI64(Due.Value);
        writer.U8((byte)Flags);
        if (!string.IsNullOrEmpty(Message))
        {
            writer.Message(Message);
        }

        if (TraceId != 0)
        {
            writer.U128(TraceId);
        }

        if (Details is not null)
        {
            AttemptDetails.Write(writer, Details);
        }

        if (Progress is not null)
        {
            writer.Progress(Progress);
        }

        if (HasHours)
        {
            writer.VarI64(OpenedAt.Value);
            writer.VarI64(ClosedMs);
        }
    }

    internal override bool MayEndDead => Outcome is not (OutcomeKind.Complete or OutcomeKind.Release);

    internal override JobAnswer Apply(ApplyContext vnode) => ApplyTo(vnode, vnode.Jobs.Find(Key));

    private protected JobAnswer ApplyTo(ApplyContext vnode, JobRow? row)
    {
        if (row is null || row.Version != Version)
        {
            return Ignore(vnode, row);
        }

        if (vnode.Jobs.ClaimOf(Key) is not { } claim || claim.Number != Claim)
        {
            return IsLate(row) ? Settled(vnode, row, ApplyLate(vnode, row)) : Ignore(vnode, row);
        }

        if (Outcome == OutcomeKind.Abandon && !claim.IsStopped)
        {
            return vnode.Refused(ErrorCode.InvalidRequest, Key, row);
        }

        vnode.Jobs.DropClaim(Key, row);
        var state = Outcome == OutcomeKind.Release ? Release(vnode, row, claim) : EndAttempt(vnode, row, claim);
        return Settled(vnode, row, state);
    }

    /// <summary>Nothing was sent, so the job is as it was before the claim.</summary>
    private JobState Release(ApplyContext vnode, JobRow row, OpenClaim claim)
    {
        if (claim.IsStopped)
        {
            vnode.Finish(Key, row, row, JobState.Cancelled);
            return JobState.Cancelled;
        }

        if (!row.InBacklog)
        {
            // The due floor may have passed the claimed job.
            vnode.NoteDue(row.Due);
        }

        if (vnode.IsTakenBack(row.ArmedAt))
        {
            // A rewind may have passed the claimed job too, so the leader must begin another one.
            vnode.Jobs.Waits.Clock.Raise(row.ArmedAt);
        }

        vnode.EmitArmed(Key, row);
        return row.State;
    }

    private JobState EndAttempt(ApplyContext vnode, JobRow row, OpenClaim claim)
    {
        var isFailure = Outcome is not (OutcomeKind.Complete or OutcomeKind.Postpone) && !WroteNothing;
        var progress = Progress ?? claim.Note?.Progress ?? row.Content.Progress;
        var failedCount = RenewsAttempts(vnode, row, progress) ? 0 : row.FailedCount + (isFailure ? 1 : 0);
        var attemptCount = WroteNothing ? row.AttemptCount : claim.Attempt;
        var state = NextState(claim, failedCount);
        if (state == JobState.Retrying && attemptCount == 0)
        {
            state = JobState.Scheduled;
        }

        var keepsAttempts = JobRow.KeepsAttempts(state) || IsForReplay || !vnode.Rules.AreBefore04;
        var next = row with
        {
            AttemptCount = attemptCount,
            TriedSince = Error == AttemptError.Postponed ? default : TriedSinceOf(vnode, row, claim),
            Content = row.Content.WithProgress(progress),
            Attempts = keepsAttempts ? vnode.Newest(HistoryWith(vnode, row, claim)) : row.Attempts,
            FailedCount = failedCount,
            LastStatus = HttpStatus,
            LatenessMs = LatenessMs(row),

            // The previous attempt may still report that it is done.
            LastClaim = Error == AttemptError.Declined ? row.LastClaim : claim.Number,
        };
        if (JobRow.IsLive(state))
        {
            var earliest = vnode.IsTakenBack(row.Due) ? row.TriggerTime : row.Due;
            next = next with { State = state, Due = UnixMs.Max(Due, earliest), ArmedAt = vnode.ArmedAt };
            vnode.Wait(Key, row, next);
            if (row.Content.Nominal != default)
            {
                OccurrenceJobs.OnRetry(vnode, Key);
            }
        }
        else
        {
            vnode.Finish(Key, row, next, state, IsForReplay);
        }

        if (claim.OnDead is { } onDead && JobRow.IsKept(state))
        {
            Notification.Create(vnode, Key, next with { State = state }, onDead);
        }

        return state;
    }

    /// <summary>After a step back, the time for retries begins again. It would otherwise grow by the step.</summary>
    private UnixMs TriedSinceOf(ApplyContext vnode, JobRow row, OpenClaim claim)
    {
        var since = row.TriedSinceOr(claim.At);
        return vnode.IsTakenBack(since) ? Time : since;
    }

    /// <summary>A worker's shutdown renews the attempts only if the job has made progress. Otherwise frequent
    /// deployments would keep a job alive that always fails.</summary>
    private bool RenewsAttempts(ApplyContext vnode, JobRow row, string? progress) =>
        Error == AttemptError.Postponed
        && !vnode.Rules.AreBefore04
        && (progress != row.Content.Progress || Due - Time > StopDelayMs);

    private JobState NextState(OpenClaim claim, int failedCount) => Outcome switch
    {
        OutcomeKind.Complete => JobState.Delivered,
        _ when claim.IsStopped => JobState.Cancelled,
        OutcomeKind.Dead => JobState.Dead,
        _ when claim.Mode == DeliveryMode.AtMostOnce && !WroteNothing => JobState.Unknown,
        _ when Error == AttemptError.Postponed => JobState.Retrying,
        _ when failedCount >= claim.AttemptsMax || Time >= claim.GiveUpAt + ClosedMs => JobState.Dead,
        _ => JobState.Retrying,
    };

    /// <summary>Tries that wrote nothing reuse their number, so the history shows only the last of them.</summary>
    private List<AttemptRecord> HistoryWith(ApplyContext vnode, JobRow row, OpenClaim claim)
    {
        var attempts = new List<AttemptRecord>(row.Attempts);
        attempts.RemoveAll(attempt => attempt.Number == claim.Attempt);
        if (Details?.ErrorStack is not null)
        {
            attempts = attempts.ConvertAll(WithoutStack);
        }

        var details = AttemptDetails.Of(Details?.Worker ?? claim.Note?.Worker, Details?.ErrorType, Details?.ErrorStack);

        // A new leader does not know when the old one has sent the request, so the time of the claim counts.
        var isInherited = Error == AttemptError.LeaderLost && claim.LeaseMs == 0;
        var at = isInherited && !vnode.Rules.AreBefore04 ? claim.At : At;
        attempts.Add(RecordOf(vnode, row, claim.Attempt) with { At = at, Details = details });
        return attempts;
    }

    private static AttemptRecord WithoutStack(AttemptRecord attempt) =>
        attempt with { Details = AttemptDetails.Of(attempt.Details?.Worker, attempt.ErrorType) };

    /// <summary>Returns whether this is the real outcome of an attempt that was recorded as unknown.</summary>
    private bool IsLate(JobRow row) =>
        row.State == JobState.Unknown && row.LastClaim == Claim && Outcome is OutcomeKind.Complete or OutcomeKind.Dead;

    private JobState ApplyLate(ApplyContext vnode, JobRow row)
    {
        // A deleted route leaves a record with the next attempt's number, so a number can occur twice.
        var attempts = new List<AttemptRecord>(row.Attempts);
        if (attempts.FindLastIndex(attempt => attempt.Number == row.AttemptCount) is >= 0 and var last)
        {
            attempts[last] = RecordOf(vnode, row, row.AttemptCount);
        }

        var state = Outcome == OutcomeKind.Complete ? JobState.Delivered : JobState.Dead;
        var next = row with { LastStatus = HttpStatus, LatenessMs = LatenessMs(row), Attempts = attempts };
        vnode.Finish(Key, row, next, state, IsForReplay);
        return state;
    }

    private JobAnswer Settled(ApplyContext vnode, JobRow row, JobState state)
    {
        EmitSettled(vnode, Claim, row, state);
        return vnode.Changed(row, Debouncing.ReportedState(vnode, Key, row, state));
    }

    private JobAnswer Ignore(ApplyContext vnode, JobRow? row)
    {
        var state = row is null ? default : vnode.Jobs.StateOf(Key, row);
        EmitSettled(vnode, Claim, row, state);
        return new JobAnswer(ErrorCode.TooLate, row?.Version ?? default, state);
    }

    /// <summary>An attempt that has reported no trace belongs to that of its job.</summary>
    private protected virtual UInt128 TraceIdOf(ApplyContext vnode, JobRow row) =>
        TraceId == 0 && !vnode.Rules.AreBefore04 ? row.Content.Trace.TraceId : TraceId;

    private AttemptRecord RecordOf(ApplyContext vnode, JobRow row, int number) =>
        new(number, At, HttpStatus, Error, DurationMs) { Message = Message, TraceId = TraceIdOf(vnode, row) };

    private long LatenessMs(JobRow row) =>
        Math.Max(0, At.Value - Math.Max(OpenedAt.Value, Math.Max(row.Due.Value, row.CreatedAt.Value)));
}
