namespace TimeMachine.Cli.Commands;

/// <summary>Tells the user which succeeded jobs a bulk replay cannot reach.</summary>
internal static class ReplayNotes
{
    public static async Task WriteAsync(
        Session session, string database, Dictionary<string, string> filter, Func<Task<JsonElement>> countKept)
    {
        try
        {
            var query = RestPath.QueryOf(JobFilters.QueryOf(new(filter) { ["states"] = "[\"delivered\"]" }));
            var all = await session.SendAsync(new(HttpMethod.Get, RestPath.Of("count", database) + query));
            var kept = Cells.Find(await countKept(), "expected")?.GetInt64();
            if (all.GetProperty("total").GetInt64() - kept is > 0 and long lost)
            {
                session.Note($"The replay leaves out {Plural.Of(lost, "job")} whose data was not kept. "
                    + "Set --keep-succeeded on the route or the database to keep later jobs.");
            }

            if (filter.TryGetValue("finished_from", out var from))
            {
                var limits = await session.SendAsync(new(HttpMethod.Get, RestPath.Of("database", database)));
                var ageMs = Values.TimeMsOf("-1m") - long.Parse(from, CultureInfo.InvariantCulture);
                if (Cells.Find(limits, "effective.finished_retention_ms")?.GetInt64() is { } ms && ageMs > ms)
                {
                    session.Note($"The retention is {Values.TextOfDuration(ms)}, so the oldest jobs may be gone.");
                }
            }
        }
        catch (TimeMachineException error)
        {
            session.Note($"tm could not check for jobs that were not kept: {error.Message}");
        }
    }
}
