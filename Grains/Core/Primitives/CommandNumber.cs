using System.Globalization;

namespace TimeMachine.Core.Primitives;

/// <summary>Identifies a command: log index x 65,536 + position in the entry; 0 is none. It serves as a job's version,
/// a claim's fencing number and the offset in responses.</summary>
public readonly record struct CommandNumber(long Value) : IComparable<CommandNumber>
{
    /// <summary>The number of commands that one entry can carry.</summary>
    public const int PositionsMax = 65_536;

    /// <summary>The highest log index for which numbers are exact in JavaScript too: they stay below 2^53.</summary>
    public const long IndexMax = (1L << 37) - 1;

    public static CommandNumber None => default;

    /// <summary>Returns the number of the command at a position in the entry at an index.</summary>
    /// <exception cref="InvariantViolationException">The position is not from 0 to 65,535.</exception>
    public static CommandNumber At(LogIndex index, int position)
    {
        Invariant.Require((uint)position < PositionsMax);
        return new CommandNumber((index.Value * PositionsMax) + position);
    }

    public LogIndex Index => new(Value / PositionsMax);

    /// <summary>The position in the entry: 0 to 65,535.</summary>
    public int Position => (int)(Value % PositionsMax);

    public int CompareTo(CommandNumber other) => Value.CompareTo(other.Value);

    public static bool operator <(CommandNumber left, CommandNumber right) => left.Value < right.Value;

    public static bool operator >(CommandNumber left, CommandNumber right) => left.Value > right.Value;

    public static bool operator <=(CommandNumber left, CommandNumber right) => left.Value <= right.Value;

    public static bool operator >=(CommandNumber left, CommandNumber right) => left.Value >= right.Value;

    public override string ToString() => Value.ToString(NumberFormatInfo.InvariantInfo);
}
