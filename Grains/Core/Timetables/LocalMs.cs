using System.Globalization;

namespace TimeMachine.Core.Timetables;

/// <summary>A reading of a wall clock in some time zone: milliseconds since 1970-01-01T00:00 on that clock.</summary>
public readonly record struct LocalMs(long Value)
{
    public const long MsPerDay = 86_400_000;

    /// <summary>The date, in days since 1970-01-01.</summary>
    public int Day => (int)(Value / MsPerDay);

    public static LocalMs StartOf(int day) => new(day * MsPerDay);

    /// <summary>Converts a date and time of day, and ignores its kind.</summary>
    public static LocalMs Of(DateTime time) => new((time - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMillisecond);

    public DateTime ToDateTime() => new(DateTime.UnixEpoch.Ticks + (Value * TimeSpan.TicksPerMillisecond));

    /// <summary>Returns ISO 8601 without an offset, and with milliseconds only if there are any.</summary>
    public override string ToString() => ToDateTime().ToString(
        Value % 1_000 == 0 ? "yyyy-MM-dd'T'HH:mm:ss" : "yyyy-MM-dd'T'HH:mm:ss.fff", DateTimeFormatInfo.InvariantInfo);
}
