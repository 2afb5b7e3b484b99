namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Creates a job, or replaces it by a new version.</summary>
public sealed record UpsertJob : WriteJob
{
    public override JobCommandKind Kind => JobCommandKind.Upsert;

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        var row = vnode.Jobs.Find(Key);
        if (row is not null && IsRepeat(vnode, row, out var repeated))
        {
            return repeated;
        }

        return CheckVersion(vnode, row) ?? (row is null ? null : CheckReplace(vnode, row)) ?? Store(vnode, row);
    }
}
