using System.Globalization;

namespace TimeMachine.Core.Primitives;

/// <summary>Identifies a silo process with a stable name and a data directory: 1 to 65,535; 0 is none.</summary>
public readonly record struct NodeId(int Value) : IComparable<NodeId>
{
    public static NodeId None => default;

    public int CompareTo(NodeId other) => Value.CompareTo(other.Value);

    public static bool operator <(NodeId left, NodeId right) => left.Value < right.Value;

    public static bool operator >(NodeId left, NodeId right) => left.Value > right.Value;

    public static bool operator <=(NodeId left, NodeId right) => left.Value <= right.Value;

    public static bool operator >=(NodeId left, NodeId right) => left.Value >= right.Value;

    public override string ToString() => Value.ToString(NumberFormatInfo.InvariantInfo);
}
