using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>The part that a create and an upsert share: a whole new version of a job.</summary>
public abstract record WriteJob : ClientCommand
{
    /// <summary>The random part of the new version's <c>webhook-id</c>.</summary>
    public ulong Salt { get; init; }

    /// <summary>Must be positive and at most 2^52, or the command is refused.</summary>
    public UnixMs TriggerTime { get; init; }

    /// <summary>The job's data. Its route must not be empty.</summary>
    public JobContent Content { get; init; } = JobContent.None;

    /// <summary>The revision of the route table in which the leader found the route.</summary>
    public CommandNumber RouteRevision { get; init; }

    public UInt128 Fingerprint { get; init; }

    internal override bool NeedsRetention => false;

    internal static T? Read<T>(in CommandHead head, ReadOnlyMemory<byte> payload, ref ByteReader reader)
        where T : WriteJob, new()
    {
        var command = new T
        {
            Head = head,
            Key = reader.Key(),
            Salt = reader.U64(),
            TriggerTime = reader.Time(),
            Content = JobContent.Read(payload, ref reader, out var routeRevision),
            RouteRevision = routeRevision,
            Fingerprint = reader.U128(),
            IfMatch = reader.OptionalNumber(),
        };
        return command.Content.Route.IsEmpty ? null : command;
    }

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.U64(Salt);
        writer.VarI64(TriggerTime.Value);
        Content.Write(writer, RouteRevision);
        writer.U128(Fingerprint);
        writer.Optional(IfMatch);
    }

    /// <summary>Writes the new version, unless a limit refuses it. The version is this command's number.</summary>
    private protected JobAnswer Store(ApplyContext vnode, JobRow? old)
    {
        if (CheckLimits(vnode, old) is { } refused)
        {
            return refused;
        }

        if (old is { IsUnfinished: true })
        {
            vnode.EmitDisarmed(Key, old);
        }
        else
        {
            vnode.Output.CreatedCount++;
        }

        var answer = NewVersion(vnode, old, TriggerTime);
        vnode.Wait(Key, old, RowOf(vnode, TriggerTime, Remember(vnode, old, answer)));
        return answer;
    }

    private protected JobRow RowOf(ApplyContext vnode, UnixMs triggerTime, RequestMemory requests = default) => new()
    {
        State = JobState.Scheduled,
        Version = vnode.Number,
        Salt = Salt,
        TriggerTime = triggerTime,
        Due = triggerTime,
        CreatedAt = Time,
        Content = Content,
        RouteRevision = RouteRevision,
        Fingerprint = Fingerprint,
        Requests = requests,
    };

    private protected JobAnswer? CheckLimits(ApplyContext vnode, JobRow? old)
    {
        if (!JobRow.IsTriggerTime(TriggerTime) || Content.ExpireAfterMs is < 0 or > JobRow.TimeMsMax)
        {
            return new JobAnswer(ErrorCode.InvalidRequest);
        }

        // A database at its limit accepts no new job, but an unfinished job may be replaced by one that is no larger.
        var isOverLimit = old is not { IsUnfinished: true } && Terms.Refusal != ErrorCode.None;
        var isLarger = old is not null && Growth.BytesOf(Key, Content) > Growth.BytesOf(Key, old.Content);
        return vnode.Fences.Check(Content.Route, RouteRevision)
            ?? vnode.CheckGrowth(addsJob: false, addsBytes: isLarger)
            ?? (isOverLimit ? new JobAnswer(Terms.Refusal)
            : vnode.Jobs.IsFull(Key, Content, old) ? new JobAnswer(ErrorCode.VNodeFull)
            : null);
    }
}
