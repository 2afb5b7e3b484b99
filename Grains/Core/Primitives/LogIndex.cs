using System.Globalization;

namespace TimeMachine.Core.Primitives;

/// <summary>A position in one group's Raft log: the first entry has index 1; 0 is before it.</summary>
public readonly record struct LogIndex(long Value) : IComparable<LogIndex>
{
    public static LogIndex operator +(LogIndex left, long right) => new(left.Value + right);

    public static LogIndex operator -(LogIndex left, long right) => new(left.Value - right);

    public static long operator -(LogIndex left, LogIndex right) => left.Value - right.Value;

    public int CompareTo(LogIndex other) => Value.CompareTo(other.Value);

    public static bool operator <(LogIndex left, LogIndex right) => left.Value < right.Value;

    public static bool operator >(LogIndex left, LogIndex right) => left.Value > right.Value;

    public static bool operator <=(LogIndex left, LogIndex right) => left.Value <= right.Value;

    public static bool operator >=(LogIndex left, LogIndex right) => left.Value >= right.Value;

    public override string ToString() => Value.ToString(NumberFormatInfo.InvariantInfo);
}
