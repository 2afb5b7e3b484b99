using System.IO.Hashing;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Jobs;

/// <summary>The operations on one job or schedule. Numbers are stable and append-only.</summary>
public enum JobRequestKind : byte
{
    Create = 1,

    Upsert = 2,

    Cancel = 3,

    /// <summary>Reads the job. It needs no command.</summary>
    Get = 4,

    RunNow = 5,

    Redrive = 6,

    Move = 7,

    /// <summary>See <see cref="RestoreJobs"/>. The content's meta is the block of jobs.</summary>
    Restore = 8,

    /// <summary>Reads the schedule with the request's key. It needs no command.</summary>
    GetSchedule = 9,

    /// <summary>The content's meta is an encoded <see cref="ScheduleCommand"/>.</summary>
    ChangeSchedule = 10,
}

/// <summary>A validated request on its way to the leader of its job's vnode.</summary>
/// <remarks>Format: docs/formats/command.md.</remarks>
public sealed record JobRequest
{
    private const byte FormatVersion = 1;

    public required JobRequestKind Kind { get; init; }

    /// <summary>The job; it decides the vnode.</summary>
    public required JobKey Key { get; init; }

    /// <summary>The same for every repeat of this request.</summary>
    public RequestId RequestId { get; init; }

    /// <summary>The trigger time; null to use <see cref="DelayMs"/>.</summary>
    public UnixMs? TriggerTime { get; init; }

    /// <summary>The time from the leader's proposal to the trigger time, in ms.</summary>
    public long DelayMs { get; init; }

    /// <summary>The data of a create, an upsert or a restore.</summary>
    public JobContent Content { get; init; } = JobContent.None;

    /// <summary>The revision of the route table. The leader sets it before it makes the command.</summary>
    public CommandNumber RouteRevision { get; init; }

    /// <inheritdoc cref="ClientCommand.IfMatch"/>
    public CommandNumber? IfMatch { get; init; }

    /// <summary>For the restore of jobs or of a schedule: whether the limits of the database apply. They always apply
    /// to other requests.</summary>
    public bool ChecksLimits { get; init; }

    /// <summary>The lowest feature level at which the request may be sent to another node.</summary>
    /// <exception cref="InvariantViolationException">The kind has no level.</exception>
    public FeatureLevel LevelNeeded => Kind switch
    {
        _ when ChecksLimits => FeatureLevel.GrowthLimits,
        >= JobRequestKind.Create and <= JobRequestKind.Restore => Content.LevelNeeded,
        JobRequestKind.GetSchedule or JobRequestKind.ChangeSchedule => FeatureLevel.Schedules,
        _ => throw new InvariantViolationException($"{Kind} has no level."),
    };

    public bool IsRead => Kind is JobRequestKind.Get or JobRequestKind.GetSchedule;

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
    /// <exception cref="InvariantViolationException">The request is a read, or concerns a schedule.</exception>
    public JobCommand ToCommand(UnixMs time, ulong salt)
    {
        var head = new CommandHead(RequestId, default, time);
        return Kind switch
        {
            JobRequestKind.Create => ToWrite<CreateJob>(head, salt),
            JobRequestKind.Upsert => ToWrite<UpsertJob>(head, salt),
            JobRequestKind.Cancel => new CancelJob { Head = head, Key = Key, IfMatch = IfMatch },
            JobRequestKind.RunNow => ToReschedule<RunJobNow>(head, salt),
            JobRequestKind.Redrive => new RedriveJob { Head = head, Key = Key, IfMatch = IfMatch },
            JobRequestKind.Move => ToReschedule<MoveJob>(head, salt),
            JobRequestKind.Restore => new RestoreJobs
            { Head = head, Key = Key, Salt = salt, RouteRevision = RouteRevision, Block = Content.Meta },
            _ => throw new InvariantViolationException($"{Kind} has no command."),
        };
    }

    public void Write(ByteWriter writer)
    {
        writer.U8(FormatVersion);
        writer.U8((byte)Kind);
        writer.Bytes(Key.Bytes);
        writer.U128(RequestId.Value);
        WriteTime(writer);
        Content.Write(writer, RouteRevision);
        writer.Optional(IfMatch);
        if (ChecksLimits)
        {
            writer.U8(1);
        }
    }

    /// <summary>Reads the binary form. The meta is a slice of <paramref name="bytes"/>.</summary>
    /// <returns>None, UnsupportedFormat or MalformedFormat.</returns>
    public static ErrorCode TryRead(ReadOnlyMemory<byte> bytes, out JobRequest? request)
    {
        request = null;
        var reader = new ByteReader(bytes.Span);
        if (reader.U8() != FormatVersion)
        {
            return reader.Failed ? ErrorCode.MalformedFormat : ErrorCode.UnsupportedFormat;
        }

        var kind = (JobRequestKind)reader.Closed((byte)JobRequestKind.Create, (byte)JobRequestKind.ChangeSchedule);
        var (key, requestId) = (reader.Key(), new RequestId(reader.U128()));
        var (isTriggerTime, time) = (reader.Bool(), reader.VarI64());
        var read = new JobRequest
        {
            Kind = kind,
            Key = key,
            RequestId = requestId,
            TriggerTime = isTriggerTime ? new UnixMs(time) : null,
            DelayMs = isTriggerTime ? 0 : time,
            Content = JobContent.Read(bytes, ref reader, out var routeRevision),
            RouteRevision = routeRevision,
            IfMatch = reader.OptionalNumber(),
            ChecksLimits = reader.Remaining > 0 && reader.Closed(1, 1) == 1,
        };
        request = reader.AtEnd ? read : null;
        return request is null ? ErrorCode.MalformedFormat : ErrorCode.None;
    }

    private void WriteTime(ByteWriter writer)
    {
        writer.Bool(TriggerTime is not null);
        writer.VarI64(TriggerTime?.Value ?? DelayMs);
    }

    private T ToWrite<T>(in CommandHead head, ulong salt)
        where T : WriteJob, new() => new()
        {
            Head = head,
            Key = Key,
            Salt = salt,
            TriggerTime = TriggerTime ?? (head.Time + DelayMs),
            Content = Content,
            RouteRevision = RouteRevision,
            Fingerprint = Fingerprint(),
            IfMatch = IfMatch,
        };

    private T ToReschedule<T>(in CommandHead head, ulong salt)
        where T : RescheduleJob, new() => new()
        {
            Head = head,
            Key = Key,
            Salt = salt,
            TriggerTime = TriggerTime ?? (head.Time + DelayMs),
            RouteRevision = RouteRevision,
            IfMatch = IfMatch,
        };
}
