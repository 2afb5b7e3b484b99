using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Ends a waiting job without an attempt.</summary>
public abstract record EndJob : VersionCommand
{
    internal static T Read<T>(in CommandHead head, ref ByteReader reader)
        where T : EndJob, new()
    {
        var command = new T { Head = head, Key = reader.Key(), Version = reader.Number() };
        reader.Closed(0, 0);
        return command;
    }

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.VarI64(Version.Value);
        writer.U8(0); // Reserved.
    }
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

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        var row = vnode.Jobs.Find(Key);
        if (!IsWaiting(vnode, row))
        {
            return new JobAnswer(ErrorCode.VersionMismatch);
        }

        EndForRoute(vnode, row);
        return vnode.Changed(row, JobState.Dead);
    }
}
