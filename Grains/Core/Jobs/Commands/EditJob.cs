namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Replaces a job only while it waits. A version cannot express that condition, because a job keeps its
/// version when it is delivered or cancelled.</summary>
public sealed record EditJob : WriteJob
{
    public override JobCommandKind Kind => JobCommandKind.Edit;

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        if (!TryFind(vnode, out var row, out var answer))
        {
            return answer;
        }

        return row.IsUnfinished
            ? CheckReplace(vnode, row) ?? Store(vnode, row)
            : vnode.Refused(ErrorCode.Finished, Key, row);
    }
}
