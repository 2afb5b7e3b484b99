using System.IO.Hashing;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Calls;

/// <summary>The changes of one job. Numbers are stable and append-only.</summary>
public enum JobRequestKind : byte
{
    Create = 1,

    Upsert = 2,

    Cancel = 3,

    RunNow = 5,

    Redrive = 6,

    Move = 7,

    Replay = 8,

    Edit = 9,

    GiveUp = 10,

    Debounce = 11,

    CancelUnfinished = 12,
}

/// <summary>Changes a job. The result has no body.</summary>
public sealed record JobRequest : KeyedCall
{
    public required JobRequestKind Kind { get; init; }

    /// <summary>The trigger time; null to use <see cref="DelayMs"/>.</summary>
    public UnixMs? TriggerTime { get; init; }

    /// <summary>The time from the leader's proposal to the trigger time, in ms.</summary>
    public long DelayMs { get; init; }

    /// <summary>The data of a create or an upsert.</summary>
    public JobContent Content { get; init; } = JobContent.None;

    /// <inheritdoc cref="ClientCommand.IfMatch"/>
    public CommandNumber? IfMatch { get; init; }

    /// <inheritdoc cref="DebounceJob.WaitMaxMs"/>
    public long? WaitMaxMs { get; init; }

    public override FeatureLevel LevelNeeded =>
        FeatureLevel.Floor.With(FeatureLevel.TaggedQueries, Kind == JobRequestKind.CancelUnfinished);

    public override int PayloadBytes => Content.Meta.Length + Content.TraceState.Length;

    /// <summary>Whether its trigger time counts from the leader's clock, and the job may be in a lane.</summary>
    internal bool MayBeDelayedInLane => TriggerTime is null && (Content.Lane.IsSet
        || (Kind is JobRequestKind.Move or JobRequestKind.RunNow or JobRequestKind.Replay
            && Key.MayHaveLane));

    /// <summary>Returns a hash of the fields as the client sent them. Two creates with the same hash are equal.
    /// </summary>
    public UInt128 Fingerprint()
    {
        var writer = new ByteWriter(64 + Content.Meta.Length);
        WriteTime(writer);
        Content.WriteForFingerprint(writer);
        return XxHash128.HashToUInt128(writer.Written);
    }

    /// <summary>Makes the command for the log.</summary>
    /// <param name="time">The proposer's due clock.</param>
    /// <param name="salt">A random number that no other command gets.</param>
    /// <param name="routeRevision">The revision of the proposer's route table.</param>
    public KeyedCommand ToCommand(UnixMs time, ulong salt, CommandNumber routeRevision)
    {
        var head = new CommandHead(RequestId, default, time);
        return Kind switch
        {
            JobRequestKind.Create => ToWrite<CreateJob>(head, salt, routeRevision),
            JobRequestKind.Upsert => ToWrite<UpsertJob>(head, salt, routeRevision),
            JobRequestKind.Edit => ToWrite<EditJob>(head, salt, routeRevision),
            JobRequestKind.Cancel => new CancelJob { Head = head, Key = Key, IfMatch = IfMatch },
            JobRequestKind.CancelUnfinished =>
                new CancelJob { Head = head, Key = Key, IfMatch = IfMatch, IfUnfinished = true },
            JobRequestKind.RunNow => ToReschedule<RunJobNow>(head, salt, routeRevision),
            JobRequestKind.Redrive => new RedriveJob { Head = head, Key = Key, IfMatch = IfMatch },
            JobRequestKind.Move => ToReschedule<MoveJob>(head, salt, routeRevision),
            JobRequestKind.Replay => ToReschedule<ReplayJob>(head, salt, routeRevision),
            JobRequestKind.GiveUp => new GiveUpJob { Head = head, Key = Key, IfMatch = IfMatch },
            JobRequestKind.Debounce => ToWrite<DebounceJob>(head, salt, routeRevision) with { WaitMaxMs = WaitMaxMs },
            _ => throw new InvariantViolationException($"{Kind} has no command."),
        };
    }

    internal static JobRequest Read(ReadOnlyMemory<byte> bytes, ref ByteReader reader)
    {
        var kind = (JobRequestKind)reader.U8();
        if (!Enum.IsDefined(kind))
        {
            reader.Fail();
        }

        var (key, requestId) = (reader.Key(), new RequestId(reader.U128()));
        var (isTriggerTime, time) = (reader.Bool(), reader.VarI64());
        return new JobRequest
        {
            Kind = kind,
            Key = key,
            RequestId = requestId,
            TriggerTime = isTriggerTime ? new UnixMs(time) : null,
            DelayMs = isTriggerTime ? 0 : time,
            Content = JobContent.Read(bytes, ref reader, out _),
            IfMatch = reader.OptionalNumber(),
            WaitMaxMs = kind == JobRequestKind.Debounce ? DebounceJob.ReadWaitMax(ref reader) : null,
        };
    }

    internal override void WriteFields(ByteWriter writer)
    {
        writer.U8((byte)Kind);
        writer.Bytes(Key.Bytes);
        writer.U128(RequestId.Value);
        WriteTime(writer);
        Content.Write(writer, routeRevision: default);
        writer.Optional(IfMatch);
        if (Kind == JobRequestKind.Debounce)
        {
            DebounceJob.WriteWaitMax(writer, WaitMaxMs);
        }
    }

    private void WriteTime(ByteWriter writer)
    {
        writer.Bool(TriggerTime is not null);
        writer.VarI64(TriggerTime?.Value ?? DelayMs);
    }

    private T ToWrite<T>(in CommandHead head, ulong salt, CommandNumber routeRevision)
        where T : WriteJob, new() => new()
        {
            Head = head,
            Key = Key,
            Salt = salt,
            TriggerTime = TriggerTime ?? (head.Time + DelayMs),
            Content = Content,
            RouteRevision = routeRevision,
            Fingerprint = Fingerprint(),
            IfMatch = IfMatch,
        };

    private T ToReschedule<T>(in CommandHead head, ulong salt, CommandNumber routeRevision)
        where T : RescheduleJob, new() => new()
        {
            Head = head,
            Key = Key,
            Salt = salt,
            TriggerTime = TriggerTime ?? (head.Time + DelayMs),
            RouteRevision = routeRevision,
            IfMatch = IfMatch,
        };
}
