using System.Globalization;

namespace TimeMachine.Api.Endpoints.Routes;

/// <summary>When a route gives up on a job whose attempts all fail at once, and all count. The pauses are random, so
/// the times are estimates. A job's own mode or expiry, or a delay that its handler asks for, changes them.</summary>
/// <param name="Attempts" example="11">The typical number of attempts. It is exact if <c>attempts_max</c> ends the
/// retries before <c>retry_for_ms</c> does.</param>
/// <param name="AfterMs" example="14400000">The typical time from the first attempt to the last, in milliseconds.
/// </param>
/// <param name="AfterLowMs" example="8930000">The start of the range that has this time for 9 of 10 jobs.</param>
/// <param name="AfterHighMs" example="19870000">The end of that range.</param>
/// <param name="Text">The same in sentences for people, with the route's other limits. The wording may change.</param>
internal sealed record GivingUpResponse(int Attempts, long AfterMs, long AfterLowMs, long AfterHighMs, string Text)
{
    /// <summary>A unit begins where the next smaller one would be rounded to 60.</summary>
    private static readonly (string Name, long Ms, long FromMs)[] Units =
    [
        ("d", TimeSpan.MillisecondsPerDay, 2 * TimeSpan.MillisecondsPerDay),
        ("h", TimeSpan.MillisecondsPerHour, 3_570_000),
        ("min", TimeSpan.MillisecondsPerMinute, 59_500),
        ("s", TimeSpan.MillisecondsPerSecond, TimeSpan.MillisecondsPerSecond),
        ("ms", 1, 0),
    ];

    public static GivingUpResponse Of(Grains.Interfaces.Route route)
    {
        var forecast = RetryForecast.Of(route);
        var hours = route.Hours is null ? "" : " Time outside the opening hours is added.";
        var text = $"{DescribeFailures(forecast)} {DescribeTimeLimit(route)}{hours}";
        return new(forecast.Attempts, forecast.AfterMs, forecast.LowMs, forecast.HighMs, text);
    }

    private static string DescribeFailures(RetryForecast forecast)
    {
        if (forecast.Attempts == 1)
        {
            return "A job ends with its first failure.";
        }

        var about = forecast.EndsByCount ? "" : "about ";
        var low = TextOf(forecast.LowMs);
        var high = TextOf(forecast.HighMs);
        var range = low == high ? "" : $" ({low} to {high} for 9 of 10 jobs)";
        return $"If each attempt fails at once, a job is dead after {about}{forecast.Attempts} attempts and about "
            + $"{TextOf(forecast.AfterMs)}{range}.";
    }

    private static string DescribeTimeLimit(Grains.Interfaces.Route route)
    {
        var limit = TextOf(route.RetryForMs);
        if (route.Type == RouteType.Pull)
        {
            return $"An attempt that fails or is declined more than {limit} after the first is always the last.";
        }

        return route.Mode == Delivery.AtMostOnce
            ? $"While the recipient cannot be reached, a job is tried for {limit}."
            : $"While the recipient is down or fails all jobs, a job is tried for {limit}, however often.";
    }

    private static string TextOf(long ms)
    {
        var unit = Array.Find(Units, unit => ms >= unit.FromMs);
        var count = (double)ms / unit.Ms;
        return $"{count.ToString(count < 10 ? "0.#" : "0", CultureInfo.InvariantCulture)} {unit.Name}";
    }
}
