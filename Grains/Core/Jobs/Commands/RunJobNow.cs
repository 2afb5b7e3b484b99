namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Makes a job due now. A job that was never sent gets a new version. A job that was sent keeps its version,
/// so that the recipient recognizes the repeat. So does a due job of a lane.</summary>
public sealed record RunJobNow : RescheduleJob
{
    public override JobCommandKind Kind => JobCommandKind.RunNow;

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        if (!TryFind(vnode, out var row, out var answer))
        {
            return answer;
        }

        if (!row.IsUnfinished)
        {
            var isMetaDeleted = row is { State: JobState.Delivered, IsReplayable: false };
            var code = isMetaDeleted ? ErrorCode.MetaDeleted : ErrorCode.Finished;
            return vnode.Refused(code, Key, row);
        }

        if (IsBusy(vnode, row))
        {
            return vnode.Refused(ErrorCode.TooLate, Key, row);
        }

        return CheckMemory(vnode, row)
            ?? vnode.Fences.Check(row.Route, RouteRevision)
            ?? (KeepsVersion(vnode, row) ? RetryNow(vnode, row) : WriteVersion(vnode, row, Time));
    }

    /// <summary>A later trigger time would put a due job behind the others of its lane.</summary>
    private bool KeepsVersion(ApplyContext vnode, JobRow row) =>
        row.State == JobState.Retrying
        || (row is { IsInLane: true, Successor: null } && row.TriggerTime <= Time && !vnode.IsExpired(row));

    private JobAnswer RetryNow(ApplyContext vnode, JobRow row)
    {
        if (vnode.IsExpired(row))
        {
            return vnode.Refused(ErrorCode.Finished, Key, row) with { State = JobState.Expired };
        }

        var answer = SameVersion(vnode, row, row.State) with { Version = row.NewestVersion };
        vnode.EmitDisarmed(Key, row);
        vnode.Wait(Key, row, row with
        {
            Due = row.NotBeforeTrigger(Time < row.Due ? Time : row.Due),
            TriedSince = default,
            Debounce = row.Debounce?.NotBefore > Time ? row.Debounce with { NotBefore = Time } : row.Debounce,
            RouteRevision = NewestRevision(row),
            Requests = Remember(vnode, row, answer),
        });
        return answer;
    }
}
