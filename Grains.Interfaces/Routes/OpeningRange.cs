using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>A range of local time in which a route is open each week.</summary>
/// <param name="Days">The days on which the range begins: <c>mon</c> to <c>sun</c>.</param>
/// <param name="From">The start: <c>00:00</c> to <c>23:59</c>.</param>
/// <param name="To">The exclusive end, up to <c>24:00</c>. A time before the start is on the next day.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.opening-range")]
public sealed record OpeningRange(
    [property: Id(0)] ImmutableArray<string> Days, [property: Id(1)] string From, [property: Id(2)] string To);
