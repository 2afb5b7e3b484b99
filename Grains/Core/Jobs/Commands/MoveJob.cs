namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Writes a new version of an unfinished job with another trigger time.</summary>
public sealed record MoveJob : RescheduleJob
{
    public override JobCommandKind Kind => JobCommandKind.Move;

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        if (!TryFind(vnode, out var row, out var answer))
        {
            return answer;
        }

        if (!row.IsUnfinished)
        {
            return vnode.Refused(ErrorCode.Finished, Key, row);
        }

        if (!JobRow.IsTriggerTime(TriggerTime))
        {
            return new JobAnswer(ErrorCode.InvalidRequest);
        }

        return CheckReplace(vnode, row)
            ?? vnode.Fences.Check(row.Route, RouteRevision)
            ?? WriteVersion(vnode, row, TriggerTime);
    }
}
