using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs.Forecasts;
using TimeMachine.Grains.Interfaces;
using Route = TimeMachine.Core.Catalog.Route;

namespace TimeMachine.Grains.Forecasts;

/// <summary>Plays a route's jobs through a queue that sends them in due order, evenly at the route's rate, and only
/// while the route is open. Its positions are the offsets of <see cref="OpenTime"/>.</summary>
internal sealed class RouteModel(Route route, OpeningTimes? hours, UnixMs from)
{
    /// <summary>As in the metrics, a shorter wait does not count.</summary>
    private const int WaitMsMin = 1_000;

    private readonly OpenTime _open = new(hours, from);
    private readonly double _gapMs = route.RatePerSecond > 0 ? 1_000.0 / route.RatePerSecond : 0;
    private DelayEstimate _estimate = new() { LatenessMaxMs = 0, WaitMaxMs = 0 };
    private double _freeAt;
    private bool _isEndless = route.IsPaused;

    public DelayEstimate Estimate =>
        _isEndless ? _estimate with { LatenessMaxMs = null, WaitMaxMs = null, BacklogEndMs = null } : _estimate;

    /// <summary>Adds the next jobs, which are due after all earlier ones.</summary>
    public void Add(DueRun run)
    {
        var first = run.First > from ? run.First : from;
        var last = run.Last > from ? run.Last : from;
        var firstArrives = _open.OffsetOf(first);
        var lastArrives = _open.OffsetOf(last);
        CountOutside(run.Count, first, last - first, lastArrives - firstArrives);

        var firstLeaves = Math.Max(_freeAt, firstArrives);
        var lastLeaves = Math.Max(firstLeaves + ((run.Count - 1) * _gapMs), lastArrives);
        _freeAt = lastLeaves + _gapMs;
        var isOverRate = Math.Max(firstLeaves - firstArrives, lastLeaves - lastArrives) > WaitMsMin;
        if (isOverRate && _estimate.OverRateFromMs is null && _open.FindSpan(firstArrives) is { } index)
        {
            _estimate = _estimate with { OverRateFromMs = _open.Spans[index].TimeOf(firstArrives).Value };
        }

        Send(run, (long)firstLeaves, (long)lastLeaves);
    }

    private void CountOutside(long count, UnixMs first, long spreadMs, long openMs)
    {
        if (hours?.At(first) is not { } period || (period.IsOpen && openMs == spreadMs))
        {
            return;
        }

        var outside = spreadMs == 0 ? count : (long)Math.Ceiling((double)count * (spreadMs - openMs) / spreadMs);
        _estimate = _estimate with
        {
            OutsideHoursCount = _estimate.OutsideHoursCount + outside,
            OutsideHoursFromMs = _estimate.OutsideHoursFromMs ?? (period.IsOpen ? period.End : first).Value,
        };
    }

    private void Send(DueRun run, long firstLeaves, long lastLeaves)
    {
        if (_isEndless || _open.FindSpan(firstLeaves) is not { } first || _open.FindSpan(lastLeaves) is not { } last)
        {
            _isEndless = true;
            return;
        }

        Note(run.First, _open.Spans[first], _open.Spans[first].TimeOf(firstLeaves));
        for (var index = first; index < last; index++)
        {
            // Lateness begins anew at each opening, so it is highest just before a closing.
            Note(run.Last, _open.Spans[index], _open.Spans[index].End);
        }

        Note(run.Last, _open.Spans[last], _open.Spans[last].TimeOf(lastLeaves));
    }

    private void Note(UnixMs due, OpenSpan span, UnixMs sentAt) => _estimate = _estimate with
    {
        LatenessMaxMs = Math.Max(_estimate.LatenessMaxMs ?? 0, span.LatenessMsOf(due, sentAt)),
        WaitMaxMs = Math.Max(_estimate.WaitMaxMs ?? 0, sentAt - due),
        BacklogEndMs = sentAt - due > WaitMsMin ? sentAt.Value : _estimate.BacklogEndMs,
    };
}
