using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Commands;

/// <summary>The commands that find and count the jobs of a database.</summary>
internal sealed class JobSearches(Session session, Symbols shared)
{
    private const long HourMs = 3_600_000;
    private const string TooSlow = "Counting took too long.";
    private const string TooManyJobsOrReasons = "There are too many jobs or reasons for an exact count.";

    /// <summary>A node counts for up to five seconds.</summary>
    private static readonly TimeSpan CountTime = TimeSpan.FromSeconds(5);

    private readonly JobFilters _filters = new(session);
    private readonly Option<int> _limit =
        Values.Count("--limit", "The most jobs to show; 0 for all", 100, 0, int.MaxValue);

    private readonly Field _step = Field.Duration("--step", "step_ms", "The time that each row covers. Default: 1h");
    private readonly Option<string> _by =
        new Option<string>("--by") { Description = "Counts each collection or each route. Takes no filter" }
            .AcceptOnlyFromAmong("collection", "route");

    private Symbol[] Selection => [shared.Database, _filters.Collection, .. _filters.Options];

    private string CountPath => RestPath.Of("count", session.Get(shared.Database));

    public IEnumerable<Command> Create() =>
    [
        session.ListCommand(
            "search",
            """
            Find jobs: unfinished ones in the order in which they are due, then finished ones with the newest first

              tm job search shop --state dead --finished-from -1d
              tm job search shop orders --tag customer=7
            """,
            [.. Selection, _limit],
            SearchAsync),
        session.ListCommand(
            "count",
            """
            Count jobs by state, or list the collections or routes with their numbers of jobs

              tm job count shop --tag customer=7
              tm job count shop --by collection
            """,
            [.. Selection, _by],
            () => session.Get(_by) is { } group ? CountGroupsAsync(group) : CountAsync(),
            idField: "name"),
        session.ListCommand(
            "reasons",
            """
            Count dead and unknown jobs by the reason of their last attempt, with the most frequent first

              tm job reasons shop --finished-from -1d
              tm job redrive shop --reason 'status 404'
            """,
            Selection,
            CountReasonsAsync,
            idField: "reason"),
        session.Command(
            "due",
            """
            Count unfinished jobs by when they are due. By default: 24 hours, from the start of the current one

              tm job due shop --due-from now --due-to +1h --step 5m
            """,
            [.. Selection, _step],
            CountDueAsync),
    ];

    private async Task<int> SearchAsync()
    {
        var limit = session.Get(_limit) is > 0 and var given ? given : int.MaxValue;
        var path = RestPath.Of("job", session.Get(shared.Database));
        var count = await session.Output.WriteListAsync(
            session.ListAsync(path, "jobs", limit, JobFilters.QueryOf(_filters.Read())).Take(limit),
            ["collection", "id", "state", "next_attempt_at", "finished_at", "route", Output.LastError]);
        session.Note(count == limit ? "There may be more jobs. --limit 0 shows all." : null);
        session.Note(count == 0 ? await ExplainNoJobsAsync() : null);
        return ExitStatus.Done;
    }

    /// <summary>Databases are created implicitly, so a mistyped name causes no error.</summary>
    private async Task<string?> ExplainNoJobsAsync()
    {
        try
        {
            var hasJobs = await session.ListAsync($"{CountPath}/routes", "groups", itemsNeeded: 1, []).AnyAsync();
            return hasJobs
                ? null
                : $"The database '{session.Get(shared.Database)}' has no jobs. Check its name with 'tm database list'.";
        }
        catch (TimeMachineException failure)
        {
            return $"No job matches. It is unknown whether the database has others: {failure.Message}";
        }
    }

    private async Task<int> CountAsync()
    {
        if (session.View is not { Columns: null, IdField: null })
        {
            throw new FormatException("--columns and --ids need a list. Add --by collection or --by route.");
        }

        session.Output.WriteObject(await ReadCountAsync(CountPath, _filters.Read()));
        return ExitStatus.Done;
    }

    private async Task<int> CountGroupsAsync(string group)
    {
        if (_filters.Read().Count > 0)
        {
            throw new FormatException("--by takes no collection and no filter.");
        }

        await session.Output.WriteListAsync(
            session.ListAsync($"{CountPath}/{group}s", "groups"),
            ["name", "total", .. JobFilters.AllStates.Select(static state => $"states.{state}")]);
        return ExitStatus.Done;
    }

    private async Task<int> CountReasonsAsync()
    {
        var counts = await ReadCountAsync(CountPath + "/reasons", _filters.Read(), TooManyJobsOrReasons);
        if (!session.Output.HasRows)
        {
            session.Output.WriteObject(counts);
            return ExitStatus.Done;
        }

        await session.Output.WriteListAsync(counts.GetProperty("reasons"), "states.dead", "states.unknown", "reason");
        var otherCount = counts.GetProperty("other").GetInt64();
        session.Note(otherCount == 0 ? null : $"The list leaves out {Plural.Of(otherCount, "job")} with rare reasons.");
        session.Note(counts.GetProperty("reasons").GetArrayLength() == 0 ? await ExplainNoJobsAsync() : null);
        return ExitStatus.Done;
    }

    private async Task<int> CountDueAsync()
    {
        var fields = _filters.Read();
        fields.TryAdd("due_from", $"{Values.TimeMsOf("now") / HourMs * HourMs}");
        fields.TryAdd("due_to", $"{long.Parse(fields["due_from"], CultureInfo.InvariantCulture) + (24 * HourMs)}");
        fields["step_ms"] = _step.JsonIn(session) ?? $"{HourMs}";
        var histogram = await ReadCountAsync(CountPath + "/due", fields);
        if (!session.Output.HasRows)
        {
            session.Output.WriteObject(histogram);
            return ExitStatus.Done;
        }

        var (fromMs, stepMs) = (histogram.GetProperty("from").GetInt64(), histogram.GetProperty("step_ms").GetInt64());
        var rows = histogram.GetProperty("counts").EnumerateArray().Select((count, step) =>
            Output.ElementOf(new JsonObject { ["from"] = fromMs + (step * stepMs), ["jobs"] = count.GetInt64() }));
        await session.Output.WriteListAsync(rows.ToAsyncEnumerable(), "from", "jobs");
        return ExitStatus.Done;
    }

    private async Task<JsonElement> ReadCountAsync(
        string path, Dictionary<string, string> fields, string cause = TooSlow)
    {
        var query = RestPath.QueryOf(JobFilters.QueryOf(fields));
        var count = await session.SendAsync(new(HttpMethod.Get, path + query) { ExtraTime = CountTime });
        session.Note(count.GetProperty("exact").GetBoolean() ? null : $"{cause} There are at least this many:");
        return count;
    }
}
