namespace TimeMachine.Cli.Commands;

/// <summary>Puts the response of a forecast into sentences.</summary>
internal sealed class ForecastText(JsonElement forecast)
{
    private const long SecondMs = 1_000;

    private bool IsExact => forecast.GetProperty("exact").GetBoolean();

    public IEnumerable<string> Lines()
    {
        var window = Values.TextOfDuration(forecast.GetProperty("window_ms").GetInt64());
        yield return $"Due in the next {window}: {CountsOf(forecast)}.";
        if (!IsExact)
        {
            yield return "The counts are estimates from a sample, because there are too many jobs or schedules.";
        }

        foreach (var route in forecast.GetProperty("routes").EnumerateArray())
        {
            yield return "";
            yield return $"Route {route.GetProperty("id")}: {CountsOf(route)}.";
            foreach (var sentence in DelaysOf(route))
            {
                yield return "  " + sentence;
            }
        }

        if (NumberOf(forecast, "routes_omitted") is > 0 and var omittedCount)
        {
            yield return "";
            yield return $"{Plural.Of(omittedCount, "more route is", "more routes are")} not shown. Use --route.";
        }
    }

    private string CountsOf(JsonElement counts)
    {
        var overdueCount = counts.GetProperty("overdue").GetInt64();
        var comingCount = SumOf(counts, "coming");
        var total = Plural.Of(overdueCount + SumOf(counts, "stored") + comingCount, "job");
        return (IsExact ? total : $"about {total}")
            + (overdueCount > 0 ? $", {overdueCount:N0} already due" : "")
            + (comingCount > 0 ? $", {comingCount:N0} still to be created by schedules" : "");
    }

    private static IEnumerable<string> DelaysOf(JsonElement route)
    {
        if (route.GetProperty("paused").GetBoolean())
        {
            yield return "The route is paused, so no job is sent.";
            yield break;
        }

        var estimate = route.GetProperty("estimate");
        if (TimeOf(estimate, "over_rate_from") is { } overFrom)
        {
            var rate = NumberOf(route, "rate_per_s");
            yield return $"Estimate: from {overFrom}, the jobs exceed its rate of {rate:N0} per second.";
        }

        if (TimeOf(estimate, "outside_hours_from") is { } outsideFrom)
        {
            var jobs = Plural.Of(NumberOf(estimate, "outside_hours"), "job is", "jobs are");
            yield return $"Estimate: from {outsideFrom}, {jobs} due outside its hours.";
        }

        yield return $"Estimate: {BacklogOf(estimate)}.";
        yield return $"Jobs may wait longer, because the estimate leaves out {LeftOutOf(estimate)}.";
    }

    private static string LeftOutOf(JsonElement estimate)
    {
        var causes = estimate.GetProperty("left_out").EnumerateArray().Select(static cause => $"{cause}");
        return string.Join(", ", causes.Select(static cause => cause switch
        {
            "lanes" => "the limits of lanes",
            "recipient" or "workers" => $"the speed of the {cause}",
            "concurrency" => "the route's concurrency",
            "claims_max" => "the database's claims_max",
            "prefer_new" => "the order of prefer_new",
            "overlap" => "the overlap of schedules",
            "new_jobs" => "jobs that are created later",
            _ => cause,
        }));
    }

    private static string BacklogOf(JsonElement estimate)
    {
        if (NumberOf(estimate, "wait_max_ms") is not { } waitMs)
        {
            return "the route needs more than a year for these jobs";
        }

        if (TimeOf(estimate, "backlog_ends_at") is not { } end)
        {
            return "the route's rate and hours delay no job by more than a second";
        }

        var wait = Values.TextOfDuration(Rounded(waitMs));
        var lateness = Values.TextOfDuration(Rounded(NumberOf(estimate, "lateness_max_ms") ?? waitMs));
        return $"the last delayed job is sent at {end}. Jobs are up to {wait} late"
            + (lateness == wait ? "" : $", or {lateness} counted from the opening");
    }

    private static long SumOf(JsonElement counts, string field) =>
        counts.GetProperty(field).EnumerateArray().Sum(static count => count.GetInt64());

    private static long? NumberOf(JsonElement item, string field) => Cells.Find(item, field)?.GetInt64();

    private static string? TimeOf(JsonElement item, string field) =>
        NumberOf(item, field) is { } ms ? Output.TextOfTime(Rounded(ms)) : null;

    /// <summary>Rounds to whole seconds, because an estimate is no more precise.</summary>
    private static long Rounded(long ms) => (ms + (SecondMs / 2)) / SecondMs * SecondMs;
}
