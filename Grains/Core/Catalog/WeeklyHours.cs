using System.Collections.Immutable;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Catalog;

/// <summary>A range of local time that begins on some days of each week.</summary>
/// <param name="Days">One bit for each day, from Monday in the lowest bit. At least one is set.</param>
/// <param name="FromMinute">The start, in minutes after midnight: 0 to 1,439.</param>
/// <param name="ToMinute">The exclusive end: 0 to 1,440. If it is below the start, it is on the next day.</param>
public readonly record struct WeeklyRange(byte Days, int FromMinute, int ToMinute)
{
    public const int MinutesPerDay = 1_440;

    internal bool IsValid => Days is > 0 and < 1 << 7
        && FromMinute is >= 0 and < MinutesPerDay
        && ToMinute is >= 0 and <= MinutesPerDay
        && FromMinute != ToMinute;

    internal int LengthMinutes => ToMinute - FromMinute + (ToMinute < FromMinute ? MinutesPerDay : 0);

    /// <summary>Returns whether the range begins on a date, given in days since 1970-01-01, which was a Thursday.
    /// </summary>
    internal bool BeginsOn(int day) => (Days & (1 << (((day % 7) + 7 + 3) % 7))) != 0;
}

/// <summary>The opening hours of a route. It is open while the zone's clock shows a time within one of the ranges, and
/// a date that is not closed.</summary>
/// <remarks>Format: docs/formats/system.md.</remarks>
public sealed record WeeklyHours
{
    public const int RangesMax = 32;

    public const int ClosedDaysMax = 366;

    private const int ZoneBytesMax = 256;
    private const int DayMax = (int)(Timetable.TimeMsMax / LocalMs.MsPerDay);

    /// <summary>The IANA id of the time zone.</summary>
    public string Zone { get; init; } = UtcOnly.Id;

    /// <summary>1 to <see cref="RangesMax"/> ranges. They may overlap.</summary>
    public required ImmutableArray<WeeklyRange> Ranges { get; init; }

    /// <summary>Local dates that are closed from midnight to midnight, in days since 1970, ascending.</summary>
    public ImmutableArray<int> ClosedDays { get; init; } = [];

    /// <summary>The encoded size, or slightly more.</summary>
    internal int Bytes => Zone.Length + (5 * Ranges.Length) + (3 * ClosedDays.Length);

    internal bool IsValid
    {
        get
        {
            var isValid = System.Text.Encoding.UTF8.GetByteCount(Zone) is > 0 and <= ZoneBytesMax
                && Ranges.Length is > 0 and <= RangesMax
                && ClosedDays.Length <= ClosedDaysMax;
            foreach (var range in Ranges)
            {
                isValid &= range.IsValid;
            }

            var previous = -1;
            foreach (var day in ClosedDays)
            {
                isValid &= day > previous && day <= DayMax;
                previous = day;
            }

            return isValid;
        }
    }

    internal static WeeklyHours Read(ref ByteReader reader)
    {
        var zone = reader.Text(ZoneBytesMax) ?? "";
        var ranges = new WeeklyRange[reader.VarInt(RangesMax)];
        for (var i = 0; i < ranges.Length; i++)
        {
            ranges[i] = new WeeklyRange(reader.U8(), reader.VarInt(), reader.VarInt());
        }

        var days = new int[reader.VarInt(ClosedDaysMax)];
        for (var i = 0; i < days.Length; i++)
        {
            days[i] = reader.VarInt();
        }

        return new WeeklyHours { Zone = zone, Ranges = [.. ranges], ClosedDays = [.. days] };
    }

    internal void Write(ByteWriter writer)
    {
        writer.Text(Zone, ZoneBytesMax);
        writer.VarInt(Ranges.Length);
        foreach (var range in Ranges)
        {
            writer.U8(range.Days);
            writer.VarInt(range.FromMinute);
            writer.VarInt(range.ToMinute);
        }

        writer.VarInt(ClosedDays.Length);
        foreach (var day in ClosedDays)
        {
            writer.VarInt(day);
        }
    }
}
