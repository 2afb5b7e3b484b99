namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Sends a delivered job again, if it has kept its meta. The job gets a new version, because a recipient
/// would drop the old one as a repeat.</summary>
public sealed record ReplayJob : RescheduleJob
{
    public override JobCommandKind Kind => JobCommandKind.Replay;

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        if (!TryFind(vnode, out var row, out var answer))
        {
            return answer;
        }

        if (!row.IsReplayable)
        {
            var code = row.State == JobState.Delivered ? ErrorCode.MetaDeleted : ErrorCode.NotRedrivable;
            return vnode.Refused(code, Key, row);
        }

        return CheckMemory(vnode, row)
            ?? vnode.Fences.Check(row.Route, RouteRevision)
            ?? vnode.CheckGrowth(addsJob: true, addsBytes: false)
            ?? WriteVersion(vnode, row, KnownRow is null ? Time : TriggerTime);
    }
}
