using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Moves a waiting job's row between the due index and its route's backlog.</summary>
public sealed record RefileJob : VersionCommand
{
    public override JobCommandKind Kind => JobCommandKind.Refile;

    /// <summary>True to move the row into the backlog, false to move it back.</summary>
    public bool ToBacklog { get; init; }

    internal override bool NeedsRetention => false;

    internal static RefileJob Read(in CommandHead head, ref ByteReader reader) =>
        new() { Head = head, Key = reader.Key(), Version = reader.Number(), ToBacklog = reader.Bool() };

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.VarI64(Version.Value);
        writer.Bool(ToBacklog);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        var row = vnode.Jobs.Find(Key);
        if (!IsWaiting(vnode, row) || row.InBacklog == ToBacklog)
        {
            return new JobAnswer(ErrorCode.VersionMismatch);
        }

        if (!ToBacklog)
        {
            vnode.NoteDue(row.Due);
        }

        var next = row with { InBacklog = ToBacklog };
        vnode.Jobs.Put(Key, row, next);
        vnode.EmitArmed(Key, next);
        return vnode.Changed(row, row.State);
    }
}
