using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Removes a node from the cluster. The answer has the number of the node's last admission.</summary>
/// <remarks>It is stored in the layout of <see cref="AdmitNode"/>, with zero for everything but the name.</remarks>
public sealed record RetireNode : SystemCommand
{
    public override SystemCommandKind Kind => SystemCommandKind.RetireNode;

    public required string Name { get; init; }

    internal static RetireNode Read(ref ByteReader reader) => new() { Name = AdmitNode.Read(ref reader).Name };

    private protected override void WriteFields(ByteWriter writer) => new AdmitNode { Name = Name }.WriteLayout(writer);

    internal override JobAnswer Apply(SystemStateMachine system, CommandNumber number)
    {
        if (!system.Nodes.TryGet(Name, out var known))
        {
            return new JobAnswer(ErrorCode.InvalidRequest);
        }

        system.Put(known with { IsRetired = true });
        return new JobAnswer(ErrorCode.None, known.AdmittedAt) { HasChanged = !known.IsRetired };
    }
}
