using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Records an attempt in the log before it is made. The command's number identifies the claim, and an
/// outcome counts only if it has that number.</summary>
public sealed record ClaimJob : VersionCommand
{
    public override JobCommandKind Kind => JobCommandKind.Claim;

    /// <summary>The attempt's number, from 1.</summary>
    public int Attempt { get; init; }

    public RouteKey Route { get; init; }

    public CommandNumber RouteRevision { get; init; }

    /// <summary>The revision at which the route was created. Older jobs belong to a deleted route of this name.
    /// </summary>
    public CommandNumber RouteCreated { get; init; }

    /// <summary>The job's delivery mode, or the route's if the job has none.</summary>
    public DeliveryMode Mode { get; init; }

    /// <summary>The time limit of the attempt, in ms.</summary>
    public int TimeoutMs { get; init; }

    /// <summary>The number of failed attempts that ends the job.</summary>
    public int AttemptsMax { get; init; }

    /// <summary>How long the job is retried, in ms from its first attempt. A later failure ends the job.</summary>
    public long RetryForMs { get; init; }

    /// <summary>When the attempt is due. The job's row is first looked up at this time in the due index.</summary>
    public UnixMs Due { get; init; }

    /// <summary>The request must not be written after this time.</summary>
    public UnixMs SendBy { get; init; }

    /// <summary>The inherited claim that this one replaces; none for an unclaimed job.</summary>
    public CommandNumber Supersedes { get; init; }

    /// <summary>Where to report the job if this attempt leaves it dead or unknown; null for no notification.</summary>
    public OnDeadTerms? OnDead { get; init; }

    /// <summary>The length of the first lease, in ms, if a worker gets the job; 0 for a webhook.</summary>
    public int LeaseMs { get; init; }

    /// <summary>Whether the worker begins the job only after an <see cref="ExtendClaim"/> is committed.</summary>
    public bool AwaitsReceipt { get; init; }

    internal static ClaimJob Read(in CommandHead head, ref ByteReader reader) => new()
    {
        Head = head,
        Key = reader.Key(),
        Version = reader.Number(),
        Attempt = reader.VarInt(),
        Route = reader.Route(),
        RouteRevision = reader.Number(),
        RouteCreated = reader.Number(),
        Mode = ClaimMode.Read(ref reader, out var onDead, out var leaseMs, out var awaitsReceipt),
        OnDead = onDead,
        LeaseMs = leaseMs,
        AwaitsReceipt = awaitsReceipt,
        TimeoutMs = reader.VarInt(),
        AttemptsMax = reader.VarInt(),
        RetryForMs = reader.VarI64(),
        Due = reader.Time(),
        SendBy = reader.Time(),
        Supersedes = reader.Number(),
    };

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.VarI64(Version.Value);
        writer.VarInt(Attempt);
        writer.Bytes(Route.Bytes);
        writer.VarI64(RouteRevision.Value);
        writer.VarI64(RouteCreated.Value);
        ClaimMode.Write(writer, Mode, OnDead, LeaseMs, AwaitsReceipt);
        writer.VarInt(TimeoutMs);
        writer.VarInt(AttemptsMax);
        writer.VarI64(RetryForMs);
        writer.VarI64(Due.Value);
        writer.VarI64(SendBy.Value);
        writer.VarI64(Supersedes.Value);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        var row = vnode.Jobs.FindDue(Key, Due, Route);
        var code = Check(vnode, row);
        if (code == ErrorCode.None && Supersedes == CommandNumber.None && Debouncing.GivesWay(vnode, row!))
        {
            Debouncing.GiveWay(vnode, Key, row!);
            return Refuse(vnode, vnode.Jobs.Find(Key), ErrorCode.VersionMismatch);
        }

        if (code != ErrorCode.None || row is null)
        {
            return Refuse(vnode, row, code);
        }

        row = DropInherited(vnode, row);
        if (Supersedes != CommandNumber.None && vnode.Places.TryBeginGap(Key, row))
        {
            return WaitForGap(vnode, row);
        }

        var claim = new OpenClaim
        {
            Key = Key,
            Version = row.Version,
            Number = vnode.Number,
            Attempt = row.AttemptCount + 1,
            Mode = Mode,
            RouteRevision = RouteRevision,
            TimeoutMs = TimeoutMs,
            AttemptsMax = AttemptsMax,
            GiveUpAt = row.TriedSinceOr(Time) + RetryForMs,
            At = Time,
            SendBy = SendBy,
            Place = JobPlace.Of(row),
            OnDead = OnDead,
            LeaseMs = LeaseMs,
            AwaitsReceipt = AwaitsReceipt,
            Route = row.Route,
            RowState = row.State,
            RowCopy = LeaseMs > 0 ? vnode.Jobs.CopyOf(row) : null,
        };
        vnode.Jobs.PutClaim(claim, row);
        vnode.Emit(JobEffect.Of(JobEffectKind.Claimed, Key, row) with
        {
            Mode = Mode,
            Claim = vnode.Number,
            Attempt = row.AttemptCount + 1,
            FailedCount = row.FailedCount,
            LapseCount = row.LapseCount,
            TriedAt = row.Attempts.Count == 0 ? default : row.Attempts[^1].At + row.Attempts[^1].DurationMs,
            TriedSince = row.TriedSinceOr(Time),
            Salt = row.Salt,
            Content = row.Content,
        });
        return vnode.Changed(row, JobState.Claimed) with { AttemptCount = row.AttemptCount + 1 };
    }

    private ErrorCode Check(ApplyContext vnode, JobRow? row)
    {
        if (row is null || !row.IsUnfinished || row.IsParked || row.Version != Version)
        {
            return ErrorCode.VersionMismatch;
        }

        var isModeOfJob = Mode != DeliveryMode.RouteDefault
            && (row.Content.Mode == DeliveryMode.RouteDefault || row.Content.Mode == Mode);
        if (!isModeOfJob || Time < row.Due - vnode.Options.ClaimLeadMs)
        {
            return ErrorCode.InvalidRequest;
        }

        if (vnode.IsExpired(row))
        {
            return ErrorCode.Finished;
        }

        if (vnode.Jobs.ClaimOf(Key) is not { } open)
        {
            // The inherited claim has received an outcome meanwhile, and the job has been rescheduled.
            if (Supersedes != CommandNumber.None)
            {
                return ErrorCode.TooLate;
            }

            if (Mode == DeliveryMode.AtMostOnce && vnode.LastRestart.MayHaveSent(row))
            {
                return ErrorCode.OutcomeUnknown;
            }

            var isRoom = vnode.Jobs.ClaimCount < vnode.Options.ClaimsMax;
            return isRoom ? CheckRouteAndAttempt(row, row.AttemptCount) : ErrorCode.Overloaded;
        }

        if (open.Number != Supersedes || open.Mode != DeliveryMode.AtLeastOnce)
        {
            return ErrorCode.TooLate;
        }

        return open.IsStopped ? ErrorCode.Finished : CheckRouteAndAttempt(row, open.Attempt);
    }

    private ErrorCode CheckRouteAndAttempt(JobRow row, int attemptCount) =>
        row.RouteRevision < RouteCreated ? ErrorCode.RouteDeleted
        : Attempt == attemptCount + 1 ? ErrorCode.None
        : ErrorCode.VersionMismatch;

    private JobAnswer Refuse(ApplyContext vnode, JobRow? row, ErrorCode code)
    {
        if (code == ErrorCode.RouteDeleted)
        {
            var wasClaimed = vnode.Jobs.IsClaimed(Key);
            row = DropInherited(vnode, row!);
            if (wasClaimed)
            {
                EmitSettled(vnode, Supersedes, row, JobState.Dead);
            }

            EndForRoute(vnode, row);
        }
        else if (code == ErrorCode.OutcomeUnknown)
        {
            EndAsUnknown(vnode, row!);
        }
        else if (IsWaiting(vnode, row))
        {
            // This effect precedes the refusal, so that the proposer can queue the job again without a scan.
            vnode.EmitArmed(Key, row);
        }
        else
        {
            Pins.PinIfDue(vnode, Key, row);
        }

        EmitRefused(vnode, code);
        return new JobAnswer(code);
    }

    /// <summary>The inherited attempt may have been sent, so the lane's gap follows it like any other.</summary>
    private JobAnswer WaitForGap(ApplyContext vnode, JobRow row)
    {
        EmitSettled(vnode, Supersedes, row, row.State);
        vnode.Wait(Key, row, row);
        EmitRefused(vnode, ErrorCode.TooLate);
        return new JobAnswer(ErrorCode.TooLate, row.Version, row.State);
    }

    private void EmitRefused(ApplyContext vnode, ErrorCode code) =>
        vnode.Emit(new JobEffect(JobEffectKind.ClaimRefused, Key, Version, Route)
        {
            Claim = vnode.Number,
            Code = code,
        });

    /// <summary>Records the attempt that a lost majority may have made.</summary>
    private void EndAsUnknown(ApplyContext vnode, JobRow row)
    {
        var lost = new AttemptRecord(row.AttemptCount + 1, row.Due, 0, AttemptError.LeaderLost, 0);
        var next = row with { AttemptCount = lost.Number, Attempts = vnode.Newest([.. row.Attempts, lost]) };
        vnode.EmitDisarmed(Key, row);
        vnode.Finish(Key, row, next, JobState.Unknown);
        if (OnDead is { } onDead)
        {
            Notification.Create(vnode, Key, next with { State = JobState.Unknown }, onDead);
        }
    }

    /// <summary>Ends an earlier leader's claim, if there is one. Its attempt is recorded, but not as a failure.
    /// </summary>
    private JobRow DropInherited(ApplyContext vnode, JobRow row)
    {
        if (vnode.Jobs.ClaimOf(Key) is not { } inherited)
        {
            return row;
        }

        vnode.Jobs.DropClaim(Key, row);
        var lost = new AttemptRecord(inherited.Attempt, inherited.At, 0, AttemptError.LeaderLost, 0);
        var next = row with
        {
            State = JobState.Retrying,
            TriedSince = row.TriedSinceOr(inherited.At),
            AttemptCount = lost.Number,
            Attempts = vnode.Newest([.. row.Attempts, lost]),
        };
        vnode.Jobs.Put(Key, row, next);
        return next;
    }
}
