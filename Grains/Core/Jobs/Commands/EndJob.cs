using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Ends a waiting job without an attempt.</summary>
public abstract record EndJob : VersionCommand
{
    internal static T Read<T>(in CommandHead head, ref ByteReader reader)
        where T : EndJob, new()
    {
        var command = new T { Head = head, Key = reader.Key(), Version = reader.Number() };
        return (T)command.ReadRest(ref reader);
    }

    private protected sealed override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.VarI64(Version.Value);
        WriteRest(writer);
    }

    private protected virtual EndJob ReadRest(ref ByteReader reader)
    {
        reader.Closed(0, 0);
        return this;
    }

    private protected virtual void WriteRest(ByteWriter writer) => writer.U8(0); // Reserved.
}

/// <summary>Ends a waiting job that has expired by the command's time.</summary>
public sealed record ExpireJob : EndJob
{
    public override JobCommandKind Kind => JobCommandKind.Expire;

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        var row = vnode.Jobs.Find(Key);
        if (!IsWaiting(vnode, row) || !vnode.IsExpired(row))
        {
            return new JobAnswer(ErrorCode.VersionMismatch);
        }

        vnode.EmitDisarmed(Key, row);
        vnode.Finish(Key, row, row, JobState.Expired);
        return vnode.Changed(row, JobState.Expired);
    }
}

/// <summary>Makes a waiting job dead because its route no longer exists.</summary>
public sealed record EndJobWithoutRoute : EndJob
{
    public override JobCommandKind Kind => JobCommandKind.RouteGone;

    /// <summary>If another route has taken the name: the revision that created it. A job that was accepted for that
    /// route meanwhile does not end.</summary>
    public CommandNumber RouteCreated { get; init; }

    private bool IsReplaced => RouteCreated != CommandNumber.None;

    private protected override EndJob ReadRest(ref ByteReader reader) => this with { RouteCreated = reader.Number() };

    private protected override void WriteRest(ByteWriter writer) => writer.VarI64(RouteCreated.Value);

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        var row = vnode.Jobs.Find(Key);
        if (!IsWaiting(vnode, row) || (IsReplaced && row.RouteRevision >= RouteCreated))
        {
            return new JobAnswer(ErrorCode.VersionMismatch);
        }

        EndForRoute(vnode, row);
        return vnode.Changed(row, JobState.Dead);
    }
}
