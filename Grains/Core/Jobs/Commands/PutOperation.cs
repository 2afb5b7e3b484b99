using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Operations;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Starts a bulk operation unless the vnode has it, or stops it. A repeat has no effect. An operation that is
/// stopped before its start arrives never runs.</summary>
public sealed record PutOperation : JobCommand
{
    private const byte CheckedStart = 2;

    public override JobCommandKind Kind => JobCommandKind.PutOperation;

    public required OperationSpec Spec { get; init; }

    /// <summary>The most jobs that the operation covers in this vnode.</summary>
    public long Quota { get; init; } = long.MaxValue;

    public bool IsStop { get; init; }

    /// <summary>The newest start in this vnode that the front saw when it checked for conflicts. A new operation is
    /// refused if it conflicts with a later one. Null for a stop, or for no check.</summary>
    public CommandNumber? SeenStart { get; init; }

    internal static PutOperation Read(in CommandHead head, ref ByteReader reader)
    {
        var command = new PutOperation { Head = head, Spec = OperationSpec.Read(ref reader), Quota = reader.VarI64() };
        var mode = reader.Closed(0, CheckedStart);
        return command with { IsStop = mode == 1, SeenStart = mode == CheckedStart ? reader.Number() : null };
    }

    private protected override void WriteFields(ByteWriter writer)
    {
        Spec.Write(writer);
        writer.VarI64(Quota);
        if (SeenStart is not { } seen)
        {
            writer.Bool(IsStop);
            return;
        }

        Invariant.Require(!IsStop);
        writer.U8(CheckedStart);
        writer.VarI64(seen.Value);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        var rows = vnode.Operations.Of(Spec.Filter.Database);
        var known = rows.Find(row => row.Spec.Id == Spec.Id);

        // An operation that has finished in this vnode may still run in others, so its state here does not matter.
        var isInConflict =
            SeenStart is { } seen && rows.Exists(row => row.Start > seen && row.Spec.ConflictsWith(Spec));
        if (known is null && !IsStop && (isInConflict || !vnode.Operations.MayStart(Spec)))
        {
            return new JobAnswer(ErrorCode.TooManyOperations);
        }

        var row = known ?? new OperationRow { Spec = Spec, Start = vnode.Number, Quota = Quota };
        row = row with { IsStopped = row.IsStopped || (IsStop && !row.IsFinished) };
        row = row.Settled(Time);
        vnode.Operations.Put(row);
        return vnode.Done() with { IsNew = known is null, Body = row };
    }
}
