using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Removes finished bulk operations and the fences of deleted routes, so that an erasure reaches the filters
/// and names in them.</summary>
public sealed record ForgetLeftovers : JobCommand
{
    internal const int OperationsMax = 64;

    public override JobCommandKind Kind => JobCommandKind.ForgetLeftovers;

    /// <summary>The starts of the operations. One that still needs steps stays.</summary>
    public IReadOnlyList<CommandNumber> Operations { get; init; } = [];

    /// <inheritdoc cref="FenceRoute.RouteFloor"/>
    public CommandNumber RouteFloor { get; init; }

    internal static ForgetLeftovers Read(in CommandHead head, ref ByteReader reader)
    {
        var operations = new List<CommandNumber>();
        for (var count = reader.VarInt(OperationsMax); count > 0 && !reader.Failed; count--)
        {
            operations.Add(reader.Number());
        }

        return new ForgetLeftovers { Head = head, Operations = operations, RouteFloor = reader.Number() };
    }

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.VarInt(Operations.Count);
        foreach (var start in Operations)
        {
            writer.VarI64(start.Value);
        }

        writer.VarI64(RouteFloor.Value);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        foreach (var start in Operations)
        {
            if (vnode.Operations.Find(start) is { NeedsSteps: false } finished)
            {
                vnode.Operations.Remove(finished);
            }
        }

        vnode.Fences.RaiseFloor(RouteFloor);
        vnode.Fences.ForgetCovered();
        return vnode.Done();
    }
}
