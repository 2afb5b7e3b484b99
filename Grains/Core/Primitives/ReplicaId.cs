using System.Globalization;

namespace TimeMachine.Core.Primitives;

/// <summary>Identifies a copy of a group on a node. An id is never reused after its data is lost; 0 is none.</summary>
public readonly record struct ReplicaId(ulong Value) : IComparable<ReplicaId>
{
    public static ReplicaId None => default;

    public int CompareTo(ReplicaId other) => Value.CompareTo(other.Value);

    public static bool operator <(ReplicaId left, ReplicaId right) => left.Value < right.Value;

    public static bool operator >(ReplicaId left, ReplicaId right) => left.Value > right.Value;

    public static bool operator <=(ReplicaId left, ReplicaId right) => left.Value <= right.Value;

    public static bool operator >=(ReplicaId left, ReplicaId right) => left.Value >= right.Value;

    public override string ToString() => Value.ToString(NumberFormatInfo.InvariantInfo);
}
