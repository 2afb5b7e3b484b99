using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Operations;

namespace TimeMachine.Core.Calls;

/// <summary>Starts or stops a bulk operation in one vnode.</summary>
public sealed record ChangeOperation(OperationSpec Spec) : GroupCall, IReturns<OperationRow>
{
    public bool IsStop { get; init; }

    /// <inheritdoc cref="PutOperation.SeenStart"/>
    public CommandNumber? SeenStart { get; init; }

    public override bool IsRead => false;

    /// <summary>The vnode knows the operation by its id.</summary>
    public override bool IsRepeatSafe => true;

    public override CallLimits Limits => new(TryMs: 2_000, TriesMax: 12, TotalMs: 8_000);

    internal PutOperation ToCommand(VNodeId vnode, UnixMs time)
    {
        var quota = Spec.Limit == 0 ? long.MaxValue : vnode.Value < Spec.Quotas.Count ? Spec.Quotas[vnode.Value] : 0;
        return new PutOperation { Time = time, Spec = Spec, Quota = quota, IsStop = IsStop, SeenStart = SeenStart };
    }

    internal static ChangeOperation? Read(ref ByteReader reader)
    {
        var spec = OperationSpec.Read(ref reader);
        var call = new ChangeOperation(spec) { IsStop = reader.Bool(), SeenStart = reader.OptionalNumber() };
        return call is { IsStop: true, SeenStart: not null } ? null : call;
    }

    internal override void WriteFields(ByteWriter writer)
    {
        Spec.Write(writer);
        writer.Bool(IsStop);
        writer.Optional(SeenStart);
    }
}
