using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Settles the claim of a worker, because the worker has reported or its lease has lapsed. The answer has the
/// job's state, or is TooLate if the lease no longer counts. A repeat changes nothing.</summary>
public sealed record SettleLease : RecordOutcome
{
    private RouteKey _route;
    private ulong _salt;

    public override JobCommandKind Kind => JobCommandKind.SettleLease;

    /// <summary>The route for which the worker has presented the lease. It must be the job's.</summary>
    public RouteKey Route { get => _route; init => _route = value; }

    /// <summary>The job's salt. It keeps a guessed lease, or one of another cluster, from matching.</summary>
    public ulong Salt { get => _salt; init => _salt = value; }

    internal static SettleLease Read(in CommandHead head, ref ByteReader reader)
    {
        var command = Read<SettleLease>(head, ref reader);
        command._route = reader.Route();
        command._salt = reader.U64();
        return command;
    }

    private protected override void WriteFields(ByteWriter writer)
    {
        base.WriteFields(writer);
        writer.Bytes(Route.Bytes);
        writer.U64(Salt);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        var lost = new JobAnswer(ErrorCode.TooLate);
        if (vnode.Jobs.Find(Key) is not { } row || row.Route != Route)
        {
            return lost;
        }

        if (row.Version != Version || row.Salt != Salt)
        {
            return RepeatAfterSuccessor(vnode, row) ?? lost;
        }

        if (vnode.Jobs.ClaimOf(Key) is { } open)
        {
            return open.Number == Claim && open.LeaseMs > 0 ? ApplyTo(vnode, row) : lost;
        }

        if (row.LastClaim != Claim || Claim == CommandNumber.None)
        {
            return lost;
        }

        var isDone = Outcome == OutcomeKind.Complete;
        if (isDone && (HasLapsed(row) || CorrectsFailure(row)))
        {
            return CompleteLate(vnode, row);
        }

        var isRepeat = !HasLapsed(row) && isDone == (row.State == JobState.Delivered);
        return isRepeat ? vnode.Changed(row, row.State) : lost;
    }

    private protected override UInt128 TraceIdOf(ApplyContext vnode, JobRow row) =>
        TraceId == 0 ? row.Content.Trace.TraceId : TraceId;

    /// <summary>The first report has promoted a successor. Its repeat gets the same answer.</summary>
    private JobAnswer? RepeatAfterSuccessor(ApplyContext vnode, JobRow row)
    {
        if (row.Debounce is not { EndedState: var state } debounce || debounce.EndedClaim != Claim)
        {
            return null;
        }

        var isRepeat = Claim != CommandNumber.None && Outcome == OutcomeKind.Complete == (state == JobState.Delivered);
        return isRepeat ? vnode.Done() with { Version = Version, State = state } : null;
    }

    /// <summary>Returns whether the job's last attempt has ended without a report of its worker.</summary>
    private static bool HasLapsed(JobRow row) =>
        BegunAttemptsOf(row) is [.., { Error: AttemptError.LeaseExpired or AttemptError.LeaderLost }];

    /// <summary>Declined tries share one record, which is the last one. The attempt that a cancelled or expired job
    /// keeps is left out, because no report may change such a job.</summary>
    private static AttemptRecord[] BegunAttemptsOf(JobRow row)
    {
        AttemptRecord[] attempts = row.State is JobState.Cancelled or JobState.Expired ? [] : [.. row.Attempts];
        return attempts is [.., { Error: AttemptError.Declined }] ? attempts[..^1] : attempts;
    }

    /// <summary>A worker reports a failure for a handler that does not stop, and the handler may still finish. Only
    /// commands with details do this, because older versions apply the others.</summary>
    private bool CorrectsFailure(JobRow row) =>
        Details is not null && BegunAttemptsOf(row) is [.., { Error: not AttemptError.None }];

    /// <summary>The work is done, and no other worker has begun it. So it need not be repeated.</summary>
    private JobAnswer CompleteLate(ApplyContext vnode, JobRow row)
    {
        if (row.IsUnfinished)
        {
            vnode.EmitDisarmed(Key, row);
        }

        // A kept attempt must no longer count as lapsed, or a repeated report would finish the job again.
        var attempts = BegunAttemptsOf(row);
        attempts[^1] = attempts[^1] with { Error = AttemptError.None };
        var last = Array.FindLastIndex(attempts, attempt => attempt.Number == row.AttemptCount);
        if (!vnode.Rules.AreBefore04 && last >= 0)
        {
            attempts = [.. attempts[..last], Completed(attempts[last])];
        }

        vnode.Finish(Key, row, row with { Attempts = attempts }, JobState.Delivered, IsForReplay);
        return vnode.Changed(row, JobState.Delivered);
    }

    /// <summary>The attempt has lasted until this report, which may be the first to name its worker and trace.
    /// </summary>
    private AttemptRecord Completed(AttemptRecord attempt) => attempt with
    {
        Error = AttemptError.None,
        DurationMs = (int)Math.Clamp(Time - attempt.At, attempt.DurationMs, int.MaxValue),
        Message = null,
        TraceId = TraceId == 0 ? attempt.TraceId : TraceId,
        Details = AttemptDetails.Of(Details?.Worker ?? attempt.Details?.Worker),
    };
}
