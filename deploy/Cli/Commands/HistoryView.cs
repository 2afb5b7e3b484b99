namespace TimeMachine.Cli.Commands;

/// <summary>Shows the history of a database or a route for <c>tm activity</c>.</summary>
internal sealed class HistoryView(Session session)
{
    private const string Points = "points";
    private const string Week = "\"week\"";

    private static readonly OrderedDictionary<string, string[]> Tables = new()
    {
        [Points] =
        [
            "at", "succeeded", "failed", "lateness.p99_ms", "lateness.max_ms", "duration.p50_ms", "duration.p99_ms",
        ],
        ["changes"] = ["at", "kind"],
        ["attempts"] = ["at", "job.id", "status", "error", "job.collection", "message"],
    };

    private readonly Field[] _query =
    [
        Field.Choice("--range", "range", "Shows the history. Default with --route: day", "hour", "day", "week"),
        Field.Text("--route", "route", "id", "Shows the history of this route"),
    ];

    private readonly Option<string> _show = new Option<string>("--show")
    {
        Description = "Shows one list of the history. Default: all, or the points with CSV and --columns",
    }.AcceptOnlyFromAmong([.. Tables.Keys]);

    public IEnumerable<Option> Options => [.. _query, _show];

    public bool IsRequested => Field.Read(session, _query).Count > 0 || session.Get(_show) is not null;

    public async Task<int> ShowAsync(string database)
    {
        var (query, only) = (Field.Read(session, _query), session.Get(_show));
        if (session.View.IdField is not null)
        {
            throw new FormatException("--ids lists routes, and cannot be combined with --range, --route or --show.");
        }

        if (only is not (null or Points) && !query.ContainsKey("route"))
        {
            throw new FormatException($"--show {only} needs --route.");
        }

        var path = RestPath.Of("activity", database, "history") + RestPath.QueryOf(JobFilters.QueryOf(query));
        var history = await session.SendAsync(new(HttpMethod.Get, path));
        await WriteAsync(history, only);
        session.Note(history.GetProperty("complete").GetBoolean() ? null : "Some attempts may be missing.");
        return ExitStatus.Done;
    }

    private async Task WriteAsync(JsonElement history, string? only)
    {
        if (only is null && !session.Output.HasRows)
        {
            session.Output.WriteObject(history);
            return;
        }

        var rows = history.GetProperty(only ?? Points).EnumerateArray().ToList();
        var isBrief = session.Output.IsTable && session.View.Width is not null && _query[0].JsonIn(session) == Week;
        var emptyCount = rows.RemoveAll(row =>
            isBrief && Cells.Of(row, "succeeded") == "0" && Cells.Of(row, "failed") == "0");
        await session.Output.WriteListAsync(rows.ToAsyncEnumerable(), Tables[only ?? Points]);
        session.Note(emptyCount > 0 ? "Hours without attempts are left out. --wide shows them." : null);
        if (only is not null || !session.Output.IsTable || session.View.Columns is not null)
        {
            return;
        }

        foreach (var name in Tables.Keys.Skip(1).Where(name => history.GetProperty(name).GetArrayLength() > 0))
        {
            await session.Terminal.Out.WriteLineAsync($"{Environment.NewLine}Recent {name}:");
            await session.Output.WriteListAsync(history.GetProperty(name), Tables[name]);
        }
    }
}
