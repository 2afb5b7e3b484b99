using System.Globalization;

namespace TimeMachine.Core.Primitives;

/// <summary>Monotonic time of one node: milliseconds since an arbitrary start. Never compared between nodes.</summary>
public readonly record struct MonoMs(long Value) : IComparable<MonoMs>
{
    /// <summary>The deadline for work that is not scheduled; later than any real time.</summary>
    public static MonoMs Never => new(long.MaxValue);

    public static MonoMs Min(params ReadOnlySpan<MonoMs> times)
    {
        var earliest = Never;
        foreach (var time in times)
        {
            if (time < earliest)
            {
                earliest = time;
            }
        }

        return earliest;
    }

    public static MonoMs Max(MonoMs left, MonoMs right) => left >= right ? left : right;

    /// <summary>Adds a count of milliseconds.</summary>
    public static MonoMs operator +(MonoMs left, long right) => new(left.Value + right);

    /// <summary>Subtracts a count of milliseconds.</summary>
    public static MonoMs operator -(MonoMs left, long right) => new(left.Value - right);

    /// <summary>Returns the difference, in milliseconds.</summary>
    public static long operator -(MonoMs left, MonoMs right) => left.Value - right.Value;

    public int CompareTo(MonoMs other) => Value.CompareTo(other.Value);

    public static bool operator <(MonoMs left, MonoMs right) => left.Value < right.Value;

    public static bool operator >(MonoMs left, MonoMs right) => left.Value > right.Value;

    public static bool operator <=(MonoMs left, MonoMs right) => left.Value <= right.Value;

    public static bool operator >=(MonoMs left, MonoMs right) => left.Value >= right.Value;

    public override string ToString() => Value.ToString(NumberFormatInfo.InvariantInfo);
}
