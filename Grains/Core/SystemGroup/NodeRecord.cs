namespace TimeMachine.Core.SystemGroup;

/// <summary>A node's record in the system group. Its name is stable, and a retired node has been removed from the
/// cluster. <paramref name="Incarnation"/> is the random number on the only disk that may act as this node, and
/// <paramref name="AdmittedAt"/> is the command that admitted that disk.</summary>
public sealed record NodeRecord(
    NodeId Node, string Name, ulong Incarnation, bool IsRetired, CommandNumber AdmittedAt)
{
    /// <summary>The maximum length of a name, in UTF-8 bytes.</summary>
    public const int NameBytesMax = 256;
}
