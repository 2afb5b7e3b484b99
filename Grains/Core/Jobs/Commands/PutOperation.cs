using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Operations;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Starts a bulk operation unless the vnode has it, or stops it. A repeat has no effect. An operation that is
/// stopped before its start arrives never runs.</summary>
public sealed record PutOperation : JobCommand
{
    public override JobCommandKind Kind => JobCommandKind.PutOperation;

    public override FeatureLevel LevelNeeded => FeatureLevel.Search;

    public required OperationSpec Spec { get; init; }

    /// <summary>The most jobs that the operation covers in this vnode.</summary>
    public long Quota { get; init; } = long.MaxValue;

    public bool IsStop { get; init; }

    internal static PutOperation Read(in CommandHead head, ref ByteReader reader) =>
        new() { Head = head, Spec = OperationSpec.Read(ref reader), Quota = reader.VarI64(), IsStop = reader.Bool() };

    private protected override void WriteFields(ByteWriter writer)
    {
        Spec.Write(writer);
        writer.VarI64(Quota);
        writer.Bool(IsStop);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        var known = vnode.Operations.Of(Spec.Filter.Database).Find(row => row.Spec.Id == Spec.Id);
        if (known is null && !IsStop && !vnode.Operations.MayStart(Spec))
        {
            return new JobAnswer(ErrorCode.TooManyOperations);
        }

        var row = known ?? new OperationRow { Spec = Spec, Start = vnode.Number, Quota = Quota };
        row = row with { IsStopped = row.IsStopped || (IsStop && !row.IsFinished) };
        row = row.Settled(Time);
        vnode.Operations.Put(row);
        return vnode.Done() with { IsNew = known is null, Result = new Search.QueryResult { Operations = [row] } };
    }
}
