namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Creates a job. It also succeeds if an equal job exists and will still run.</summary>
/// <remarks>For a finished job, only a repeat of the same request succeeds. Equal fields may be a new wish, and success
/// would promise a delivery that never comes.</remarks>
public sealed record CreateJob : WriteJob
{
    public override JobCommandKind Kind => JobCommandKind.Create;

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        if (vnode.Jobs.Find(Key) is not { } row)
        {
            return Store(vnode, null);
        }

        if (IsRepeat(vnode, row, out var repeated))
        {
            return repeated;
        }

        if (row.Successor is { } successor && successor.Fingerprint == Fingerprint
            && !vnode.Rules.AreBefore04 && !vnode.IsExpired(successor))
        {
            return vnode.Fences.Check(row.Route, RouteRevision) ?? AcceptSuccessor(vnode, row, successor);
        }

        var claim = vnode.Jobs.ClaimOf(Key);
        var isExpired = row.IsUnfinished && claim is null && vnode.IsExpired(row);
        var willRun = row.IsUnfinished && !isExpired && claim is not { IsStopped: true };
        var isSame = row.Fingerprint == Fingerprint;
        if (isSame && willRun)
        {
            return vnode.Fences.Check(row.Route, RouteRevision) ?? AcceptAgain(vnode, row);
        }

        return vnode.Refused(ErrorCode.JobExists, Key, row) with
        {
            State = isExpired ? JobState.Expired : vnode.Jobs.StateOf(Key, row),
            CreatedAt = row.CreatedAt,
            HasSameContent = isSame,
        };
    }

    /// <inheritdoc cref="AcceptAgain"/>
    private JobAnswer AcceptSuccessor(ApplyContext vnode, JobRow row, JobRow successor)
    {
        if (successor.RouteRevision < RouteRevision)
        {
            vnode.Jobs.Put(Key, row, row.WithSuccessor(successor with { RouteRevision = RouteRevision }));
        }

        var answer = new JobAnswer(ErrorCode.None, successor.Version, JobState.Scheduled)
        {
            Offset = successor.Version.Index,
            TriggerTime = successor.TriggerTime,
        };
        return answer.AsSuccessor();
    }

    /// <summary>The route may have been deleted and created again. It then sends only jobs with a newer revision.
    /// </summary>
    private JobAnswer AcceptAgain(ApplyContext vnode, JobRow row)
    {
        if (row.RouteRevision < RouteRevision)
        {
            vnode.Jobs.Put(Key, row, row with { RouteRevision = RouteRevision });
        }

        return new JobAnswer(ErrorCode.None, row.Version, vnode.Jobs.StateOf(Key, row))
        {
            Offset = row.Version.Index,
            TriggerTime = row.TriggerTime,
            AttemptCount = vnode.Jobs.AttemptsOf(Key, row),
        };
    }
}
