using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Jobs;

/// <summary>The number of a command in the log. Numbers are stable and append-only.</summary>
public enum JobCommandKind : byte
{
    Create = 1,
    Upsert = 2,
    Cancel = 3,
    RunNow = 4,
    Redrive = 5,
    Claim = 6,
    Outcome = 7,
    Expire = 8,
    RouteGone = 9,
    Refile = 10,
    AdvanceDueFloor = 11,
    AdvanceFinishedFloor = 12,
    FenceRoute = 13,
    Move = 14,
    Restore = 15,
    PutSchedule = 16,
    DeleteSchedule = 17,
    PauseSchedule = 18,
    ResumeSchedule = 19,
    RunSchedule = 20,
    BackfillSchedule = 21,
    RestoreSchedule = 22,
    AdvanceSchedule = 23,
    BuildIndex = 24,
    PutOperation = 25,
    AdvanceOperation = 26,
    BackfillRun = 27,
    Restart = 28,
    ExtendClaim = 29,
    SettleLease = 30,
    Replay = 31,
    Edit = 32,
    ExtendNotedClaim = 33,
    AdvanceLane = 34,
    GiveUp = 35,
    Debounce = 36,
    FixLane = 37,
    RewindLanes = 38,
    RunIdleSchedule = 39,
    RewindWaits = 40,
    FillLoss = 41,
    ForgetLeftovers = 42,
    CancelUnfinished = 43,
}

/// <summary>A change of a vnode's state. Each kind has a file in <c>Commands</c> with its data, its encoding and its
/// effect. The proposer puts in the time, ids and random numbers, so that all replicas apply it alike.</summary>
/// <remarks>Format: docs/formats/command.md.</remarks>
public abstract record JobCommand
{
    private const byte RequestFlag = 1;
    private const byte TermsFlag = 2;
    private const byte DelayFlag = 4;

    /// <summary>Identifies the type in the log.</summary>
    public abstract JobCommandKind Kind { get; }

    /// <summary>The proposer's due clock.</summary>
    public UnixMs Time { get; init; }

    /// <summary>Identifies a client's request and its repeats; none for a leader's own commands.</summary>
    public RequestId RequestId { get; init; }

    /// <summary>The retention and limits of the job's database, as the proposer knew them.</summary>
    public DatabaseTerms Terms { get; init; }

    /// <summary>Whether the command's trigger time is its <see cref="Time"/> plus a delay. Only lanes use this.
    /// </summary>
    public bool HasDelay { get; init; }

    /// <summary>Sets the common fields of a decoded command.</summary>
    internal CommandHead Head
    {
        init => (RequestId, Terms, Time, HasDelay) = value;
    }

    /// <summary>Reads a command; null if it is malformed. A meta is a slice of the payload.</summary>
    internal static JobCommand? Read(ReadOnlyMemory<byte> payload, ref ByteReader reader)
    {
        var kind = (JobCommandKind)reader.U8();
        var flags = reader.Closed(0, RequestFlag | TermsFlag | DelayFlag);
        var head = new CommandHead(
            (flags & RequestFlag) != 0 ? new RequestId(reader.U128()) : RequestId.None,
            (flags & TermsFlag) != 0 ? DatabaseTerms.Read(ref reader) : default,
            reader.Time(),
            HasDelay: (flags & DelayFlag) != 0);
        JobCommand? command = kind switch
        {
            JobCommandKind.Create => WriteJob.Read<CreateJob>(head, payload, ref reader),
            JobCommandKind.Upsert => WriteJob.Read<UpsertJob>(head, payload, ref reader),
            JobCommandKind.Cancel => CancelJob.Read(head, ref reader),
            JobCommandKind.CancelUnfinished => CancelJob.Read(head, ref reader) with { IfUnfinished = true },
            JobCommandKind.RunNow => RescheduleJob.Read<RunJobNow>(head, ref reader),
            JobCommandKind.Redrive => RedriveJob.Read(head, ref reader),
            JobCommandKind.Claim => ClaimJob.Read(head, ref reader),
            JobCommandKind.Outcome => RecordOutcome.Read<RecordOutcome>(head, ref reader),
            JobCommandKind.Expire => EndJob.Read<ExpireJob>(head, ref reader),
            JobCommandKind.RouteGone => EndJob.Read<EndJobWithoutRoute>(head, ref reader),
            JobCommandKind.Refile => RefileJob.Read(head, ref reader),
            JobCommandKind.AdvanceDueFloor => AdvanceDueFloor.Read(head, ref reader),
            JobCommandKind.AdvanceFinishedFloor => AdvanceFinishedFloor.Read(head, ref reader),
            JobCommandKind.FenceRoute => FenceRoute.Read(head, ref reader),
            JobCommandKind.Move => RescheduleJob.Read<MoveJob>(head, ref reader),
            JobCommandKind.Restore => RestoreJobs.Read(head, payload, ref reader),
            JobCommandKind.PutSchedule => PutSchedule.Read(head, payload, ref reader),
            JobCommandKind.DeleteSchedule => DeleteSchedule.Read(head, ref reader),
            JobCommandKind.PauseSchedule => PauseSchedule.Read(head, ref reader),
            JobCommandKind.ResumeSchedule => ResumeSchedule.Read(head, ref reader),
            JobCommandKind.RunSchedule => RunSchedule.Read(head, ref reader),
            JobCommandKind.RunIdleSchedule => RunSchedule.Read(head, ref reader) with { IfIdle = true },
            JobCommandKind.BackfillSchedule => BackfillSchedule.Read(head, ref reader),
            JobCommandKind.BackfillRun => BackfillSchedule.ReadRun(head, ref reader),
            JobCommandKind.RestoreSchedule => RestoreSchedule.Read(head, payload, ref reader),
            JobCommandKind.AdvanceSchedule => AdvanceSchedule.Read(head, ref reader),
            JobCommandKind.BuildIndex => BuildIndex.Read(head, ref reader),
            JobCommandKind.PutOperation => PutOperation.Read(head, ref reader),
            JobCommandKind.AdvanceOperation => AdvanceOperation.Read(head, ref reader),
            JobCommandKind.Restart => RestartVNode.Read(head, ref reader),
            JobCommandKind.ExtendClaim => ExtendClaim.Read(head, ref reader),
            JobCommandKind.ExtendNotedClaim => ExtendClaim.ReadNoted(head, ref reader),
            JobCommandKind.SettleLease => SettleLease.Read(head, ref reader),
            JobCommandKind.Replay => RescheduleJob.Read<ReplayJob>(head, ref reader),
            JobCommandKind.Edit => WriteJob.Read<EditJob>(head, payload, ref reader),
            JobCommandKind.AdvanceLane => AdvanceLane.Read(head, ref reader),
            JobCommandKind.GiveUp => GiveUpJob.Read(head, ref reader),
            JobCommandKind.Debounce => DebounceJob.Read(head, payload, ref reader),
            JobCommandKind.FixLane => FixLane.Read(head, ref reader),
            JobCommandKind.RewindLanes => RewindLanes.Read(head, ref reader),
            JobCommandKind.RewindWaits => RewindWaits.Read(head, ref reader),
            JobCommandKind.FillLoss => FillLoss.Read(head, payload, ref reader),
            JobCommandKind.ForgetLeftovers => ForgetLeftovers.Read(head, ref reader),
            _ => null,
        };
        return reader.Failed ? null : command;
    }

    internal void Write(ByteWriter writer)
    {
        var (hasRequest, hasTerms) = (RequestId != RequestId.None, Terms != default);
        writer.U8((byte)Kind);
        writer.U8((byte)((hasRequest ? RequestFlag : 0) | (hasTerms ? TermsFlag : 0) | (HasDelay ? DelayFlag : 0)));
        if (hasRequest)
        {
            writer.U128(RequestId.Value);
        }

        if (hasTerms)
        {
            Terms.Write(writer);
        }

        writer.VarI64(Time.Value);
        WriteFields(writer);
    }

    /// <summary>Changes the state, and emits the effects for the leader.</summary>
    internal abstract JobAnswer Apply(ApplyContext vnode);

    private protected abstract void WriteFields(ByteWriter writer);
}

internal readonly record struct CommandHead(
    RequestId RequestId, DatabaseTerms Terms, UnixMs Time, bool HasDelay = false);
