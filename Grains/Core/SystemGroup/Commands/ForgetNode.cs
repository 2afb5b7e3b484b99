using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Deletes the record of a retired node, which frees its name. It also succeeds if there is no record.
/// </summary>
/// <remarks>The plan never gives the node's id to another one, so a late repeat cannot hit a node that has taken the
/// name.</remarks>
public sealed record ForgetNode : SystemCommand
{
    public override SystemCommandKind Kind => SystemCommandKind.ForgetNode;

    public NodeId Node { get; init; }

    internal static ForgetNode Read(ref ByteReader reader) =>
        new() { Node = new NodeId(reader.VarInt(ushort.MaxValue)) };

    private protected override void WriteFields(ByteWriter writer) => writer.VarInt(Node.Value);

    internal override JobAnswer Apply(SystemStateMachine system, CommandNumber number)
    {
        if (!system.Nodes.TryGet(Node, out var known))
        {
            return new JobAnswer(ErrorCode.None);
        }

        if (!known.IsRetired)
        {
            return new JobAnswer(ErrorCode.NodeActive, known.AdmittedAt);
        }

        system.Remove(known);
        return new JobAnswer(ErrorCode.None) { HasChanged = true };
    }
}
