namespace TimeMachine.Api.Endpoints.Routes;

/// <summary>The local times at which attempts may begin.</summary>
/// <param name="TimeZone" example="Europe/Berlin">The IANA time zone of the times and dates.</param>
/// <param name="Open">The ranges in which the route is open.</param>
/// <param name="ClosedDates">Dates that are closed from midnight to midnight. Absent if there are none.</param>
internal sealed record HoursResponse(
    string TimeZone, IEnumerable<OpeningRangeResponse> Open, IEnumerable<string>? ClosedDates)
{
    public static HoursResponse Of(OpeningHours hours) => new(
        hours.TimeZone,
        hours.Open.Select(static range => new OpeningRangeResponse(range.Days, range.From, range.To)),
        hours.ClosedDates.IsEmpty ? null : hours.ClosedDates.AsEnumerable());
}

/// <summary>A range of local time in which a route is open each week.</summary>
/// <param name="Days">The days on which the range begins: <c>mon</c> to <c>sun</c>.</param>
/// <param name="From" example="09:00">The start.</param>
/// <param name="To" example="17:00">The exclusive end. A time before <c>from</c> is on the next day.</param>
internal sealed record OpeningRangeResponse(IEnumerable<string> Days, string From, string To);
