using TimeMachine.Core.Catalog;

namespace TimeMachine.Grains.Forecasts;

/// <summary>Converts between times and offsets. An offset is the number of ms for which a route has been open since
/// the start of a forecast. A route without hours has null as its <paramref name="hours"/>.</summary>
internal sealed class OpenTime(OpeningTimes? hours, UnixMs from)
{
    private const long HorizonMs = 366 * 86_400_000L;
    private readonly List<OpenSpan> _spans = [];
    private readonly UnixMs _horizon = from + HorizonMs;
    private UnixMs _reached = from;
    private long _openMs;

    /// <summary>The open periods that have been needed so far.</summary>
    public IReadOnlyList<OpenSpan> Spans => _spans;

    /// <summary>Returns the offset of a time. For a closed time, that is the offset of the next opening.</summary>
    public long OffsetOf(UnixMs time)
    {
        while (_reached <= time)
        {
            AddPeriod();
        }

        var index = _spans.FindIndex(span => span.End > time);
        return index < 0 ? _openMs : _spans[index].Offset + Math.Max(0, time - _spans[index].Start);
    }

    /// <summary>Returns the index of the span that contains an offset; null if it is over a year ahead.</summary>
    public int? FindSpan(long offset)
    {
        while (_openMs <= offset && _reached < _horizon)
        {
            AddPeriod();
        }

        return offset < _openMs ? _spans.FindLastIndex(span => span.Offset <= offset) : null;
    }

    private void AddPeriod()
    {
        var period = hours?.At(_reached) ?? new OpeningPeriod(IsOpen: true, Start: default, _reached + HorizonMs);
        if (period.IsOpen)
        {
            _spans.Add(new OpenSpan(period.Start, _reached, period.End, _openMs));
            _openMs += period.End - _reached;
        }

        _reached = period.End;
    }
}
