namespace TimeMachine.Client;

/// <summary>The opening hours of a route. No attempt begins outside them.</summary>
public sealed record OpenHours
{
    /// <summary>The IANA or Windows id of the zone of the times and dates. Default: UTC.</summary>
    public string? TimeZone { get; init; }

    /// <summary>1 to 32 ranges in which the route is open. They may overlap.</summary>
    public required IReadOnlyList<HoursRange> Open { get; init; }

    /// <summary>Up to 366 dates that are closed from midnight to midnight.</summary>
    public IReadOnlyList<DateOnly>? ClosedDates { get; init; }
}

/// <summary>A range of local time in which a route is open each week.</summary>
/// <param name="Days">The days on which it begins.</param>
/// <param name="From">Its start: <c>00:00</c> to <c>23:59</c>.</param>
/// <param name="To">Its exclusive end, up to <c>24:00</c>. A time before the start is on the next day.</param>
public sealed record HoursRange(IReadOnlyList<DayOfWeek> Days, string From, string To)
{
    /// <summary>Returns a range that begins on each day from Monday to Friday.</summary>
    public static HoursRange OnWeekdays(string from, string to) =>
        new([DayOfWeek.Monday, DayOfWeek.Tuesday, DayOfWeek.Wednesday, DayOfWeek.Thursday, DayOfWeek.Friday], from, to);
}
