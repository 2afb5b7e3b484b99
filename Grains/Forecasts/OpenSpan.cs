namespace TimeMachine.Grains.Forecasts;

/// <summary>The part of an open period that follows the start of a forecast.</summary>
/// <param name="OpenedAt">The opening, from which lateness counts. It may be before the forecast.</param>
/// <param name="Start">The later of the opening and the start of the forecast.</param>
/// <param name="End">The closing.</param>
/// <param name="Offset">The length of all earlier spans, in ms.</param>
internal readonly record struct OpenSpan(UnixMs OpenedAt, UnixMs Start, UnixMs End, long Offset)
{
    public UnixMs TimeOf(long offset) => Start + (offset - Offset);

    public long LatenessMsOf(UnixMs due, UnixMs sentAt) => sentAt - (due > OpenedAt ? due : OpenedAt);
}
