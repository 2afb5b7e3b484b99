using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>The result of reading a job.</summary>
public sealed record JobView : IListItem
{
    private const byte StoppedFlag = 1;
    private const byte EndedFlag = 2;
    private const byte SaltFlag = 4;
    private const byte WorkerFlag = 8;
    private const byte ParkedFlag = 16;
    private const byte SuccessorFlag = 32;
    private const byte StartedFlag = 64;
    private const byte LaneWaitFlag = 128;

    public required JobKey Key { get; init; }

    /// <summary>Claimed while the job has an open claim; otherwise the state of its row.</summary>
    public required JobState State { get; init; }

    /// <summary>The number of the command that wrote this version.</summary>
    public required CommandNumber Version { get; init; }

    /// <summary>The time that the client chose.</summary>
    public UnixMs TriggerTime { get; init; }

    /// <summary>When the next attempt is due.</summary>
    public UnixMs Due { get; init; }

    /// <summary>The time of the create or upsert.</summary>
    public UnixMs CreatedAt { get; init; }

    /// <summary>When the open attempt was claimed; 0 if there is none.</summary>
    public UnixMs StartedAt { get; init; }

    /// <summary>When the job finished; 0 if it is unfinished.</summary>
    public UnixMs EndedAt { get; init; }

    /// <summary>The job's data. The meta is empty once the job can no longer be sent.</summary>
    public required JobContent Content { get; init; }

    /// <summary>The number of attempts, including an open one.</summary>
    public int AttemptCount { get; init; }

    /// <summary>The newest attempts. A job without its meta has at most its <see cref="LastAttempt"/>.</summary>
    public IReadOnlyList<AttemptRecord> Attempts { get; init; } = [];

    /// <summary>The last attempt of a finished job, without the texts of its error; null for none.</summary>
    public AttemptRecord? LastAttempt =>
        State == JobState.Claimed || JobRow.IsLive(State) ? null : AttemptRecord.LastOf(Attempts, AttemptCount);

    /// <summary>The status of the last response; 0 if there was none.</summary>
    public ushort LastStatus { get; init; }

    /// <summary>The lateness of the last attempt, in ms. It counts from the job's creation if that was later than the
    /// due time.</summary>
    public long LatenessMs { get; init; }

    /// <summary>Whether the job was cancelled during its open attempt.</summary>
    public bool IsStopped { get; init; }

    /// <summary>The random part of the <c>webhook-id</c>. Only the read of a single job has it.</summary>
    public ulong? Salt { get; init; }

    /// <summary>The worker that runs the job; null if there is none, or it has given no name.</summary>
    public string? Worker { get; init; }

    /// <summary>Whether the job waits for a place in its lane.</summary>
    public bool IsParked { get; init; }

    /// <summary>For a parked job: the job that has held its place longest. Only the read of a single job has it.
    /// </summary>
    public JobKey Blocker { get; init; }

    /// <summary>The end of its lane's wait after a refusal, if that delays the job; otherwise 0. Only the read of a
    /// single job has it, from <see cref="FeatureLevel.LaneWaitViews"/> on.</summary>
    public UnixMs LaneWaitEnd { get; init; }

    /// <summary>The debounced version that follows this one; null if there is none.</summary>
    public (CommandNumber Version, UnixMs TriggerTime)? Successor { get; init; }

    public int PayloadBytes => Content.Meta.Length + AttemptRecord.MessageBytesOf(Attempts);

    /// <summary>Returns the view of a row, and of its open claim if it has one.</summary>
    internal static JobView Of(JobKey key, JobRow row, OpenClaim? claim)
    {
        // Clients are not shown the trace, and an older node could not read it in a view.
        var content = row.Content;
        if (content.Trace != default)
        {
            content = content with { Trace = default, TraceState = "" };
        }

        return new JobView
        {
            Key = key,
            State = claim is null ? row.State : JobState.Claimed,
            Version = row.Version,
            TriggerTime = row.TriggerTime,
            Due = row.Due,
            CreatedAt = row.CreatedAt,
            StartedAt = claim?.At ?? default,
            EndedAt = row.EndedAt,
            Content = content.WithProgress(claim?.Note?.Progress ?? content.Progress),
            AttemptCount = claim?.Attempt ?? row.AttemptCount,
            Attempts = row.Attempts,
            LastStatus = row.LastStatus,
            LatenessMs = row.LatenessMs,
            IsStopped = claim is { IsStopped: true },
            Worker = claim?.Note?.Worker,
            IsParked = row.IsParked,
            Successor = row.Successor is { } successor ? (successor.Version, successor.TriggerTime) : null,
        };
    }

    public void Write(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.U8((byte)State);
        writer.VarI64(Version.Value);
        writer.VarI64(TriggerTime.Value);
        writer.VarI64(Due.Value);
        writer.VarI64(CreatedAt.Value);
        writer.Bytes(Content.Route.Bytes);
        Content.WriteOptions(writer);
        writer.VarI64(Content.ExpireAfterMs);
        writer.Bytes(Content.Meta.Span);
        writer.VarInt(AttemptCount);
        writer.U16(LastStatus);
        writer.VarI64(LatenessMs);
        var flags = (IsStopped ? StoppedFlag : 0) | (EndedAt == default ? 0 : EndedFlag);
        flags |= Worker is null ? 0 : WorkerFlag;
        flags |= IsParked ? ParkedFlag : 0;
        flags |= Successor is null ? 0 : SuccessorFlag;
        flags |= StartedAt == default ? 0 : StartedFlag;
        flags |= LaneWaitEnd == default ? 0 : LaneWaitFlag;
        writer.U8((byte)(flags | (Salt is null ? 0 : SaltFlag)));
        if (EndedAt != default)
        {
            writer.VarI64(EndedAt.Value);
        }

        if (Salt is { } salt)
        {
            writer.U64(salt);
        }

        if (Worker is not null)
        {
            writer.Text(Worker, AttemptDetails.NameBytesMax);
        }

        if (IsParked)
        {
            writer.Bytes(Blocker.Bytes);
        }

        if (Successor is var (version, triggerTime))
        {
            writer.VarI64(version.Value);
            writer.VarI64(triggerTime.Value);
        }

        if (StartedAt != default)
        {
            writer.VarI64(StartedAt.Value);
        }

        if (LaneWaitEnd != default)
        {
            writer.VarI64(LaneWaitEnd.Value);
        }

        writer.Attempts(Attempts);
    }

    internal static JobView Read(ReadOnlyMemory<byte> bytes, ref ByteReader reader) => new()
    {
        Key = reader.Key(),
        State = reader.State(),
        Version = reader.Number(),
        TriggerTime = reader.Time(),
        Due = reader.Time(),
        CreatedAt = reader.Time(),
        Content = JobContent.Of(
            reader.Route(),
            JobContent.ReadOptions(ref reader),
            expireAfterMs: reader.VarI64(),
            meta: reader.Slice(bytes, JobContent.MetaBytesMax)),
        AttemptCount = reader.VarInt(),
        LastStatus = reader.U16(),
        LatenessMs = reader.VarI64(),
        IsStopped = reader.U8() is var flags && (flags & StoppedFlag) != 0,
        EndedAt = (flags & EndedFlag) == 0 ? default : reader.Time(),
        Salt = (flags & SaltFlag) == 0 ? null : reader.U64(),
        Worker = (flags & WorkerFlag) == 0 ? null : reader.Text(AttemptDetails.NameBytesMax),
        IsParked = (flags & ParkedFlag) != 0,
        Blocker = (flags & ParkedFlag) == 0 ? default : reader.Key(mayBeEmpty: true),
        Successor = (flags & SuccessorFlag) == 0 ? null : (reader.Number(), reader.Time()),
        StartedAt = (flags & StartedFlag) == 0 ? default : reader.Time(),
        LaneWaitEnd = (flags & LaneWaitFlag) == 0 ? default : reader.Time(),
        Attempts = reader.Attempts(),
    };
}
