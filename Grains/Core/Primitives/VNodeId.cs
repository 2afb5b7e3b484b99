using System.Globalization;

namespace TimeMachine.Core.Primitives;

/// <summary>A partition of the key space: 0 to the cluster's vnode count - 1.</summary>
public readonly record struct VNodeId(int Value) : IComparable<VNodeId>
{
    public int CompareTo(VNodeId other) => Value.CompareTo(other.Value);

    public static bool operator <(VNodeId left, VNodeId right) => left.Value < right.Value;

    public static bool operator >(VNodeId left, VNodeId right) => left.Value > right.Value;

    public static bool operator <=(VNodeId left, VNodeId right) => left.Value <= right.Value;

    public static bool operator >=(VNodeId left, VNodeId right) => left.Value >= right.Value;

    public override string ToString() => Value.ToString(NumberFormatInfo.InvariantInfo);
}
