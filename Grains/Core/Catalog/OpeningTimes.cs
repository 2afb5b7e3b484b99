using System.Collections.Immutable;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Catalog;

/// <summary>A span of time in which a route stays open, or stays closed. The end is exclusive.</summary>
public readonly record struct OpeningPeriod(bool IsOpen, UnixMs Start, UnixMs End);

/// <summary>Computes when a route is open, from its hours and one edition of the time-zone data. Not thread-safe.
/// </summary>
/// <remarks>Only the reading of the local clock counts. If the clock shows a time twice, the route is open in both
/// passes. If the clock jumps into a range, the route opens at the jump.</remarks>
public sealed class OpeningTimes(WeeklyHours hours, ITimeZones zones)
{
    /// <summary>An open period is followed this far in each direction, because it may have no end.</summary>
    public const long OpenMsMax = 400 * LocalMs.MsPerDay;

    /// <summary>Each closed date can postpone an opening by a week, so every closed period is shorter.</summary>
    private const long ClosedMsMax = 8 * WeeklyHours.ClosedDaysMax * LocalMs.MsPerDay;

    private const long MinuteMs = 60_000;
    private readonly ITimeZone? _zone = hours.Zone == UtcOnly.Id ? UtcOnly.Instance : zones.Find(hours.Zone);
    private OpeningPeriod _last;

    /// <summary>False if the data lacks the zone. The route then counts as closed.</summary>
    public bool IsZoneKnown => _zone is not null;

    /// <summary>Returns the period that contains a time. A closed period may have begun before its start.</summary>
    public OpeningPeriod At(UnixMs time)
    {
        if (time < _last.Start || time >= _last.End)
        {
            _last = IsZoneKnown ? FindPeriod(time) : new OpeningPeriod(IsOpen: false, time, time + ClosedMsMax);
        }

        return _last;
    }

    /// <summary>Returns when the route has opened, if a job that is sent at a time was due before that; otherwise 0.
    /// </summary>
    public UnixMs OpeningAfter(UnixMs due, UnixMs sentAt) =>
        At(sentAt) is { IsOpen: true } period && period.Start > due ? period.Start : default;

    /// <summary>Returns how long the route is closed between two times, in ms.</summary>
    public long ClosedMsBetween(UnixMs from, UnixMs to)
    {
        var closedMs = 0L;
        while (IsZoneKnown && from < to)
        {
            var piece = PieceAt(from);
            closedMs += piece.IsOpen ? 0 : Math.Min(piece.End - from, to - from);
            from = piece.End;
        }

        return closedMs;
    }

    private OpeningPeriod FindPeriod(UnixMs time)
    {
        var period = PieceAt(time);
        var farthest = time + (period.IsOpen ? OpenMsMax : ClosedMsMax);
        while (period.End < farthest && PieceAt(period.End) is var next && next.IsOpen == period.IsOpen)
        {
            period = period with { End = next.End };
        }

        while (period.IsOpen && period.Start > time - OpenMsMax && PieceAt(period.Start - 1) is { IsOpen: true } before)
        {
            period = period with { Start = before.Start };
        }

        return period;
    }

    /// <summary>Returns the span around a time that contains no midnight, no change of the clock, and no start or end
    /// of a range.</summary>
    private OpeningPeriod PieceAt(UnixMs time)
    {
        var span = _zone!.SpanAt(time);
        var local = new LocalMs(time.Value + span.OffsetMs);
        var day = local.Value < 0 ? new LocalMs(local.Value + 1).Day - 1 : local.Day;
        var midnightMs = LocalMs.StartOf(day).Value;
        var piece = new LocalPiece(IsOpen: false, midnightMs, midnightMs + LocalMs.MsPerDay);
        if (hours.ClosedDays.BinarySearch(day) < 0)
        {
            foreach (var range in hours.Ranges)
            {
                piece = Cut(piece, local, range, day - 1);
                piece = Cut(piece, local, range, day);
            }
        }

        var start = new UnixMs(Math.Max(piece.StartMs - span.OffsetMs, span.Start.Value));
        var end = new UnixMs(Math.Min(piece.EndMs - span.OffsetMs, span.End.Value));
        return new OpeningPeriod(piece.IsOpen, start, end);
    }

    /// <summary>Shortens the piece around a local time to the side of a range on which that time lies.</summary>
    private static LocalPiece Cut(LocalPiece piece, LocalMs local, WeeklyRange range, int day)
    {
        if (!range.BeginsOn(day))
        {
            return piece;
        }

        var fromMs = LocalMs.StartOf(day).Value + (range.FromMinute * MinuteMs);
        var toMs = fromMs + (range.LengthMinutes * MinuteMs);
        if (local.Value < fromMs)
        {
            return piece with { EndMs = Math.Min(piece.EndMs, fromMs) };
        }

        return local.Value >= toMs
            ? piece with { StartMs = Math.Max(piece.StartMs, toMs) }
            : new LocalPiece(IsOpen: true, Math.Max(piece.StartMs, fromMs), Math.Min(piece.EndMs, toMs));
    }

    private readonly record struct LocalPiece(bool IsOpen, long StartMs, long EndMs);
}
