using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>A stored job. Once it can no longer be sent, it keeps only its last attempt, and no meta.</summary>
/// <remarks>Format: docs/formats/keyspace.md.</remarks>
internal sealed record JobRow
{
    public const byte FormatVersion = 1;

    /// <summary>The maximum time or duration, in ms. It is after the year 140,000, and sums cannot overflow.</summary>
    public const long TimeMsMax = 1L << 52;

    /// <summary>More attempts than a job can have, and far from an overflow.</summary>
    private const int AttemptCountMax = 1 << 30;

    private const byte BacklogFlag = 1;
    private const byte ParkedFlag = 2;
    private const byte ArmedFlag = 4;

    public JobState State { get; init; }

    public CommandNumber Version { get; init; }

    /// <summary>The random part of the <c>webhook-id</c>. It keeps ids apart between clusters and after a restore.
    /// </summary>
    public ulong Salt { get; init; }

    public UnixMs TriggerTime { get; init; }

    public UnixMs Due { get; init; }

    /// <summary>The time from which the wait for a retry was computed. It is 0 if there was none, while the job has a
    /// place in a lane, and by the rules before 0.4.0.</summary>
    public UnixMs ArmedAt { get; init; }

    public UnixMs CreatedAt { get; init; }

    /// <summary>When the first attempt was claimed; the time for retries counts from there. It is 0 before that
    /// attempt, and again after a client has asked for another one.</summary>
    public UnixMs TriedSince { get; init; }

    public required JobContent Content { get; init; }

    /// <summary>The revision of the route table when the job was accepted. A route that is created later under the same
    /// name is a different route.</summary>
    public CommandNumber RouteRevision { get; init; }

    public UInt128 Fingerprint { get; init; }

    /// <summary>The number of attempts, without an open claim.</summary>
    public int AttemptCount { get; init; }

    /// <summary>The attempts that count against the route's <c>attempts_max</c>.</summary>
    public int FailedCount { get; init; }

    public bool InBacklog { get; init; }

    /// <summary>Whether the job waits for a place in its lane. Its row is then not in the due index.</summary>
    public bool IsParked { get; init; }

    /// <summary>Null unless the job is unfinished and debounced.</summary>
    public DebounceState? Debounce { get; init; }

    /// <inheritdoc cref="DebounceState.Successor"/>
    public JobRow? Successor => Debounce?.Successor;

    /// <summary>The version that a client has written last.</summary>
    public CommandNumber NewestVersion => Successor?.Version ?? Version;

    /// <summary>Orders the jobs of a lane that have the same trigger time.</summary>
    public CommandNumber LaneRank => Content.LaneRank == CommandNumber.None ? Version : Content.LaneRank;

    public bool IsInLane => Content.Lane.IsSet && IsUnfinished;

    /// <summary>The time from which the retention counts. It differs from <see cref="EndedAt"/> if the database has
    /// its own retention.</summary>
    public UnixMs FinishedAt { get; init; }

    /// <summary><see cref="FinishedAt"/> minus <see cref="EndedAt"/>, in ms.</summary>
    public long RetentionShiftMs { get; init; }

    /// <summary>When the job finished; 0 if it is unfinished.</summary>
    public UnixMs EndedAt => FinishedAt - RetentionShiftMs;

    public ushort LastStatus { get; init; }

    public long LatenessMs { get; init; }

    /// <summary>The last claim with an outcome. An unknown job still accepts this claim's late outcome.</summary>
    public CommandNumber LastClaim { get; init; }

    public IReadOnlyList<AttemptRecord> Attempts { get; init; } = [];

    public RequestMemory Requests { get; init; }

    public RouteKey Route => Content.Route;

    public bool IsUnfinished => IsLive(State);

    /// <summary>Whether the job is finished, but keeps its meta for a redrive.</summary>
    public bool KeepsBody => IsKept(State);

    /// <summary>Whether the job is delivered, and has kept its meta for a replay.</summary>
    public bool IsReplayable => State == JobState.Delivered && !Content.Meta.IsEmpty;

    /// <summary>The size of the meta and of the attempts' messages, by which pages are limited.</summary>
    public int PayloadBytes => Content.Meta.Length + AttemptRecord.MessageBytesOf(Attempts);

    /// <summary>Whether the state machine could have written this row. The rows of a backup may be forged.</summary>
    public bool IsPlausible => State != JobState.Claimed && !InBacklog && Version.Value > 0 && LastClaim.Value >= 0
        && IsTime(TriggerTime) && IsTime(Due) && IsTime(CreatedAt) && IsTime(TriedSince) && IsTime(FinishedAt)
        && Content.ExpireAfterMs is >= 0 and <= TimeMsMax && (!IsUnfinished || FinishedAt == default)
        && RetentionShiftMs is >= -TimeMsMax and <= TimeMsMax && IsTime(EndedAt)
        && (FinishedAt != default || RetentionShiftMs == 0)
        && !IsParked && ArmedAt == default && (Debounce is null || HasPlausibleSuccessor)
        && !Route.IsEmpty && AttemptCount <= AttemptCountMax && FailedCount <= AttemptCountMax;

    /// <summary>Whether the history has more than the failure that a debounce has taken over.</summary>
    public bool HasOwnAttempts => Attempts is not ([] or [{ Number: AttemptRecord.InheritedNumber }]);

    /// <summary>Counts the latest attempts in a row whose leases have lapsed. Declined tries do not end the row.
    /// </summary>
    public int LapseCount
    {
        get
        {
            var count = 0;
            for (var i = Attempts.Count - 1; i >= 0; i--)
            {
                if (Attempts[i].Error is not (AttemptError.LeaseExpired or AttemptError.Declined))
                {
                    break;
                }

                count += Attempts[i].Error == AttemptError.LeaseExpired ? 1 : 0;
            }

            return count;
        }
    }

    public UnixMs ExpiresAt => Content.ExpireAfterMs == 0 ? default : TriggerTime + Content.ExpireAfterMs;

    private int Flags =>
        (InBacklog ? BacklogFlag : 0) | (IsParked ? ParkedFlag : 0) | (ArmedAt == default ? 0 : ArmedFlag);

    /// <summary>The successor is the only part of a debounce that a backup contains.</summary>
    private bool HasPlausibleSuccessor => IsUnfinished
        && Successor is { State: JobState.Scheduled, AttemptCount: 0, IsPlausible: true } successor
        && successor.Route == Route && successor.Version > Version
        && Debounce! with { Successor = null } == DebounceState.None;

    public static bool IsLive(JobState state) => state is JobState.Scheduled or JobState.Retrying;

    public static bool IsKept(JobState state) => state is JobState.Dead or JobState.Unknown;

    public static bool KeepsAttempts(JobState state) => IsLive(state) || IsKept(state);

    public static bool IsTriggerTime(UnixMs time) => time.Value > 0 && IsTime(time);

    public UnixMs TriedSinceOr(UnixMs claimedAt) => TriedSince == default ? claimedAt : TriedSince;

    /// <summary>Whether a debounce has given it the backoff of a failed version.</summary>
    public bool HasInheritedFailure => Debounce is { NotBefore.Value: > 0 };

    public UnixMs NotBeforeTrigger(UnixMs due) => due > TriggerTime ? due : TriggerTime;

    /// <summary>Returns the row after a step back of the clock. How much of its wait has passed is unknown, so the wait
    /// begins again.</summary>
    public JobRow RearmedAt(UnixMs time)
    {
        return this with
        {
            ArmedAt = time,
            Due = NotBeforeTrigger(Corrected(Due)),
            Debounce = Debounce is null ? null : Debounce with { NotBefore = Corrected(Debounce.NotBefore) },
        };

        UnixMs Corrected(UnixMs end) => end <= time ? end : time + Math.Max(0, end - ArmedAt);
    }

    /// <summary>Returns the row with another successor, or with none.</summary>
    public JobRow WithSuccessor(JobRow? successor)
    {
        var state = (Debounce ?? DebounceState.None) with { Successor = successor };
        return this with { Debounce = state == DebounceState.None ? null : state };
    }

    /// <summary>Returns the row of a finished job. It keeps its meta and history only if it can be redriven, or if
    /// <paramref name="isForReplay"/> is set. Otherwise the rules decide whether it keeps its last attempt.</summary>
    public JobRow EndedAs(
        JobState state,
        ReplayRules rules,
        UnixMs endedAt = default,
        UnixMs retainedFrom = default,
        bool isForReplay = false) => this with
        {
            State = state,
            FinishedAt = retainedFrom,
            RetentionShiftMs = retainedFrom - endedAt,
            InBacklog = false,
            IsParked = false,
            ArmedAt = default,
            Debounce = Successor is null ? null : Debounce,
            Content = IsKept(state) ? Content : ContentOfFinished(isForReplay),
            Attempts = IsKept(state) || isForReplay ? Attempts : HistoryOfFinished(rules),
        };

    /// <summary>Writes the first fields of a row, which <see cref="TryReadEnd"/> reads.</summary>
    public void WriteEnd(ByteWriter writer)
    {
        writer.U8(FormatVersion);
        writer.U8((byte)State);
        writer.VarI64(FinishedAt.Value);
    }

    public void Write(ByteWriter writer)
    {
        WriteEnd(writer);
        writer.VarI64(Version.Value);
        writer.U64(Salt);
        writer.VarI64(TriggerTime.Value);
        writer.VarI64(Due.Value);
        writer.VarI64(CreatedAt.Value);
        writer.VarI64(TriedSince.Value);
        writer.Bytes(Route.Bytes);
        writer.VarI64(RouteRevision.Value);
        Content.WriteOptions(writer);
        writer.VarI64(Content.ExpireAfterMs);
        writer.U128(Fingerprint);
        writer.Bytes(Content.Meta.Span);
        writer.VarInt(AttemptCount);
        writer.VarInt(FailedCount);
        writer.U8((byte)Flags);
        if (ArmedAt != default)
        {
            writer.VarI64(ArmedAt.Value);
        }

        writer.U16(LastStatus);
        writer.VarI64(LatenessMs);
        writer.VarI64(LastClaim.Value);
        writer.Attempts(Attempts);
        Requests.Write(writer);
        if (RetentionShiftMs != 0 || Debounce is not null)
        {
            writer.VarI64(RetentionShiftMs);
            Debounce?.Write(writer);
        }
    }

    /// <summary>Decodes a row, or returns null if it is malformed or has a newer version. The meta and the requests
    /// are slices of the value.</summary>
    public static JobRow? Decode(ReadOnlyMemory<byte> value) => Decode(value, isSuccessor: false);

    /// <summary>A successor cannot have a successor itself.</summary>
    public static JobRow? Decode(ReadOnlyMemory<byte> value, bool isSuccessor)
    {
        var reader = new ByteReader(value.Span);
        if (reader.U8() != FormatVersion)
        {
            return null;
        }

        var row = new JobRow
        {
            State = reader.State(),
            FinishedAt = reader.Time(),
            Version = reader.Number(),
            Salt = reader.U64(),
            TriggerTime = reader.Time(),
            Due = reader.Time(),
            CreatedAt = reader.Time(),
            TriedSince = reader.Time(),
            Content = ReadContent(value, ref reader, out var routeRevision, out var fingerprint),
            RouteRevision = routeRevision,
            Fingerprint = fingerprint,
            AttemptCount = reader.VarInt(),
            FailedCount = reader.VarInt(),
            InBacklog = reader.Closed(0, ArmedFlag | ParkedFlag) is var flags && (flags & BacklogFlag) != 0,
            IsParked = (flags & ~ArmedFlag) == ParkedFlag,
            ArmedAt = (flags & ArmedFlag) == 0 ? default : reader.Time(),
            LastStatus = reader.U16(),
            LatenessMs = reader.VarI64(),
            LastClaim = reader.Number(),
            Attempts = reader.Attempts(),
            Requests = RequestMemory.Read(value, ref reader),
        };
        if (row.Flags != flags)
        {
            return null;
        }

        if (reader.Remaining == 0)
        {
            return reader.AtEnd ? row : null;
        }

        var shiftMs = reader.VarI64();
        var debounce = reader.Remaining > 0 ? DebounceState.Read(value, ref reader, isSuccessor) : null;
        var isValid = reader.AtEnd && (shiftMs != 0 || debounce is not null);
        return isValid ? row with { RetentionShiftMs = shiftMs, Debounce = debounce } : null;
    }

    /// <summary>Reads only the fields that decide whether the row's retention is over.</summary>
    /// <returns>False if the row is malformed or of a newer version.</returns>
    public static bool TryReadEnd(ReadOnlySpan<byte> value, out JobState state, out UnixMs finishedAt)
    {
        var reader = new ByteReader(value);
        var version = reader.U8();
        state = reader.State();
        finishedAt = reader.Time();
        return version == FormatVersion && !reader.Failed;
    }

    private static JobContent ReadContent(
        ReadOnlyMemory<byte> value, ref ByteReader reader, out CommandNumber routeRevision, out UInt128 fingerprint)
    {
        var route = reader.Route();
        routeRevision = reader.Number();
        var (options, expireAfterMs) = (JobContent.ReadOptions(ref reader), reader.VarI64());
        fingerprint = reader.U128();
        return JobContent.Of(route, options, reader.Slice(value, JobContent.MetaBytesMax), expireAfterMs);
    }

    private JobContent ContentOfFinished(bool isForReplay) =>
        isForReplay ? Content.WithProgress(null) : Content.WithoutBody();

    private AttemptRecord[] HistoryOfFinished(ReplayRules rules) =>
        !rules.AreBefore04 && AttemptRecord.LastOf(Attempts, AttemptCount) is { } last ? [last] : [];

    private static bool IsTime(UnixMs time) => time.Value is >= 0 and <= TimeMsMax;
}
