using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>The answer to a command or a read, with the job's present version and state.</summary>
public readonly record struct JobAnswer(ErrorCode Code, CommandNumber Version = default, JobState State = default)
{
    /// <summary>Whether the job, schedule, operation or record did not exist before.</summary>
    public bool IsNew { get; init; }

    /// <summary>The log index of the change.</summary>
    public LogIndex Offset { get; init; }

    public CancelResult Cancel { get; init; }

    /// <summary>The number of attempts, including an open one.</summary>
    public int AttemptCount { get; init; }

    /// <summary>The job's trigger time; for a request with a delay, the leader has computed it.</summary>
    public UnixMs TriggerTime { get; init; }

    /// <summary>For a new version: the attempts of the replaced one. They may have reached the recipient.</summary>
    public int EarlierAttempts { get; init; }

    /// <summary>For a create that is refused because the job exists: when that job was created.</summary>
    public UnixMs CreatedAt { get; init; }

    /// <summary>For such a create: whether the existing job has the same fingerprint. Otherwise null.</summary>
    public bool? HasSameContent { get; init; }

    /// <summary>For a fence: the number of the route's unfinished jobs.</summary>
    public long UnfinishedCount { get; init; }

    /// <summary>For a restore: the number of jobs that were written.</summary>
    public int RestoredCount { get; init; }

    /// <summary>The data that the call returns, if any. It is not stored.</summary>
    public IAnswerBody? Body { get; init; }

    /// <summary>Whether <see cref="Code"/> is none.</summary>
    public bool IsOk => Code == ErrorCode.None;

    /// <summary>For a new version: whether it waits behind an earlier one, which may still be sent. The encoding of an
    /// answer is released, so it uses a combination of state and <see cref="Cancel"/> that no cancel returns.</summary>
    public bool IsSuccessor => State == JobState.Scheduled && Cancel == CancelResult.Stopped;

    // The next four share the fields above, because the encoding of an answer is released.

    /// <summary>For the delete of a route: whether it is still in progress.</summary>
    public bool IsDeletePending { get => IsNew; init => IsNew = value; }

    /// <summary>For a pause, a resume, an admission or a retirement: whether the state has changed.</summary>
    public bool HasChanged { get => IsNew; init => IsNew = value; }

    /// <summary>For a backfill: the number of new jobs.</summary>
    public int FilledCount { get => RestoredCount; init => RestoredCount = value; }

    /// <summary>For a backfill: the last nominal time that it has handled.</summary>
    public UnixMs FilledThrough { get => TriggerTime; init => TriggerTime = value; }

    /// <summary>For a new version of a job: a likely mistake. It also shares a field. A repeated request has none.
    /// </summary>
    public JobWarning Warning { get => (JobWarning)RestoredCount; init => RestoredCount = (int)value; }

    /// <summary>Returns the body of the answer to a call; null if it has none, as after a refusal.</summary>
    /// <exception cref="InvariantViolationException">This is the answer to another kind of call.</exception>
    public TBody? BodyOf<TBody>(IReturns<TBody> call)
        where TBody : class, IAnswerBody => Body switch
        {
            null => null,
            TBody body => body,
            _ => throw new InvariantViolationException($"The result of a {call.GetType()} is a {Body.GetType()}."),
        };

    /// <summary>Returns the answer for a new version with <see cref="IsSuccessor"/> set.</summary>
    internal JobAnswer AsSuccessor() => this with { Cancel = CancelResult.Stopped };

    /// <summary>Writes all fields but the body.</summary>
    internal void WriteFields(ByteWriter writer)
    {
        writer.VarInt((int)Code);
        WriteKept(writer);
        writer.VarI64(CreatedAt.Value);
        writer.Bool(HasSameContent is not null);
        writer.Bool(HasSameContent is true);
        writer.VarI64(UnfinishedCount);
        writer.VarInt(RestoredCount);
    }

    internal static JobAnswer ReadFields(ref ByteReader reader)
    {
        var code = (ErrorCode)reader.VarInt(ushort.MaxValue);
        var read = ReadKept(ref reader) with { Code = code, CreatedAt = reader.Time() };
        var (isCompared, isSame) = (reader.Bool(), reader.Bool());
        return read with
        {
            HasSameContent = isCompared ? isSame : null,
            UnfinishedCount = reader.VarI64(),
            RestoredCount = reader.VarInt(),
        };
    }

    /// <summary>Writes the fields that a job remembers of a successful answer.</summary>
    internal void WriteKept(ByteWriter writer)
    {
        writer.VarI64(Version.Value);
        writer.U8((byte)State);
        writer.Bool(IsNew);
        writer.VarI64(Offset.Value);
        writer.U8((byte)Cancel);
        writer.VarInt(AttemptCount);
        writer.VarI64(TriggerTime.Value);
        writer.VarInt(EarlierAttempts);
    }

    internal static JobAnswer ReadKept(ref ByteReader reader) => new()
    {
        Version = reader.Number(),
        State = (JobState)reader.Closed(0, (byte)JobState.Expired),
        IsNew = reader.Bool(),
        Offset = new LogIndex(reader.VarI64()),
        Cancel = (CancelResult)reader.Closed(0, (byte)CancelResult.Erased),
        AttemptCount = reader.VarInt(),
        TriggerTime = reader.Time(),
        EarlierAttempts = reader.VarInt(),
    };
}
