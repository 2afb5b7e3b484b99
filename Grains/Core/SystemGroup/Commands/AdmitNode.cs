using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Admits a node with one specific disk. The answer has the number of the command that admitted the node's
/// current disk, and is new if that is this command.</summary>
public sealed record AdmitNode : SystemCommand
{
    public override SystemCommandKind Kind => SystemCommandKind.AdmitNode;

    public required string Name { get; init; }

    /// <summary>The node's id; none takes the next free one.</summary>
    public NodeId Node { get; init; }

    /// <summary>The random number on the node's disk.</summary>
    public ulong Incarnation { get; init; }

    /// <summary>How long the node with the old disk has been silent, in the leader's monotonic ms.</summary>
    public long SilentMs { get; init; }

    /// <summary>The highest feature level that the node can read.</summary>
    public FeatureLevel LevelMax { get; init; }

    internal static AdmitNode Read(ref ByteReader reader) => new()
    {
        Name = System.Text.Encoding.UTF8.GetString(reader.Bytes(NodeRecord.NameBytesMax)),
        Node = new NodeId(reader.VarInt(ushort.MaxValue)),
        Incarnation = reader.U64(),
        SilentMs = reader.VarI64(),
        LevelMax = new FeatureLevel((ushort)reader.VarInt(ushort.MaxValue)),
    };

    private protected override void WriteFields(ByteWriter writer) => WriteLayout(writer);

    /// <summary>Writes the fields. <see cref="RetireNode"/> has the same layout.</summary>
    internal void WriteLayout(ByteWriter writer)
    {
        writer.Name(Name);
        writer.VarInt(Node.Value);
        writer.U64(Incarnation);
        writer.VarI64(SilentMs);
        writer.VarInt(LevelMax.Value);
    }

    internal override JobAnswer Apply(SystemStateMachine system, CommandNumber number)
    {
        if (LevelMax < system.Level)
        {
            return new JobAnswer(ErrorCode.VersionTooOld);
        }

        return system.Nodes.TryGet(Name, out var known) ? AdmitKnown(system, known, number) : AdmitNew(system, number);
    }

    private JobAnswer AdmitNew(SystemStateMachine system, CommandNumber number)
    {
        if (system.Nodes.Count >= system.Options.NodesMax)
        {
            return new JobAnswer(ErrorCode.VNodeFull);
        }

        var node = Node == NodeId.None ? NextId(system.Nodes) : Node;
        var isValid = Name.Length > 0 && node.Value is > 0 and <= ushort.MaxValue;
        if (!isValid || system.Nodes.TryGet(node, out _))
        {
            return new JobAnswer(ErrorCode.InvalidRequest);
        }

        system.Put(new NodeRecord(node, Name, Incarnation, IsRetired: false, number));
        return new JobAnswer(ErrorCode.None, number) { HasChanged = true };
    }

    private JobAnswer AdmitKnown(SystemStateMachine system, NodeRecord known, CommandNumber number)
    {
        if (Node != NodeId.None && Node != known.Node)
        {
            return new JobAnswer(ErrorCode.InvalidRequest);
        }

        var isSameDisk = known.Incarnation == Incarnation;
        if (isSameDisk && !known.IsRetired)
        {
            return new JobAnswer(ErrorCode.None, known.AdmittedAt);
        }

        if (!isSameDisk && !known.IsRetired && SilentMs < system.Options.SilentMs)
        {
            return new JobAnswer(ErrorCode.NodeActive, known.AdmittedAt);
        }

        system.Put(known with { Incarnation = Incarnation, IsRetired = false, AdmittedAt = number });
        return new JobAnswer(ErrorCode.None, number) { HasChanged = true };
    }

    private static NodeId NextId(NodeRegistry nodes)
    {
        var highest = 0;
        foreach (var known in nodes.List())
        {
            highest = Math.Max(highest, known.Node.Value);
        }

        return new NodeId(highest + 1);
    }
}
