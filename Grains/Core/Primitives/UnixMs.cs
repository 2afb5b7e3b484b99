using System.Globalization;

namespace TimeMachine.Core.Primitives;

/// <summary>Wall time: milliseconds since 1970-01-01T00:00:00Z.</summary>
public readonly record struct UnixMs(long Value) : IComparable<UnixMs>
{
    /// <summary>Adds a count of milliseconds.</summary>
    public static UnixMs operator +(UnixMs left, long right) => new(left.Value + right);

    /// <summary>Subtracts a count of milliseconds.</summary>
    public static UnixMs operator -(UnixMs left, long right) => new(left.Value - right);

    /// <summary>Returns the difference, in milliseconds.</summary>
    public static long operator -(UnixMs left, UnixMs right) => left.Value - right.Value;

    /// <summary>Returns the later of two times.</summary>
    public static UnixMs Max(UnixMs left, UnixMs right) => left > right ? left : right;

    public static UnixMs Min(UnixMs left, UnixMs right) => left < right ? left : right;

    public int CompareTo(UnixMs other) => Value.CompareTo(other.Value);

    public static bool operator <(UnixMs left, UnixMs right) => left.Value < right.Value;

    public static bool operator >(UnixMs left, UnixMs right) => left.Value > right.Value;

    public static bool operator <=(UnixMs left, UnixMs right) => left.Value <= right.Value;

    public static bool operator >=(UnixMs left, UnixMs right) => left.Value >= right.Value;

    public override string ToString() => Value.ToString(NumberFormatInfo.InvariantInfo);
}
