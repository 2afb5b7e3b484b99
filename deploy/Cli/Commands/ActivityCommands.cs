namespace TimeMachine.Cli.Commands;

internal sealed class ActivityCommands(Session session)
{
    private static readonly string[] Columns =
    [
        "id", "waiting", "open", "dead", "succeeded", "failed", "held", "lateness.p99_ms", "duration.p99_ms",
        Output.LastError,
    ];

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);
    private readonly Symbols _shared = new(session);
    private readonly HistoryView _history = new(session);
    private readonly Field _cursor = Field.Text("--cursor", "cursor", "text", "Where to continue. Default: now");
    private readonly Option<bool> _once = new("--once")
    {
        Description = "Ends when no more changes are waiting, and shows the cursor for the next run",
    };

    private readonly Field[] _filters =
    [
        Field.Text("--collection", "collection", "name", "Only jobs of this collection"),
        Field.Text("--route", "route", "id", "Only jobs of this route"),
        Field.Text("--state", "state", "states", "Only changes to these states, such as dead,unknown"),
        Field.Text("--id-prefix", "id_prefix", "text", "Only jobs whose ids begin with this text"),
        Field.Text("--tags", "tags", "name=value,...", "Only jobs with all of these tags"),
    ];

    public static IEnumerable<Command> Create(Session session)
    {
        var commands = new ActivityCommands(session);
        return [commands.Activity(), commands.Events()];
    }

    private Command Events() => session.Command(
        "events",
        "Follow the changes of jobs until you press Ctrl+C",
        [_shared.Database, .. _filters, _cursor, _once],
        FollowAsync);

    /// <summary>Reads pages instead of a stream, so the client's retries also cover the failure of a node.</summary>
    private async Task<int> FollowAsync()
    {
        var client = await session.PatientClientAsync();
        var path = RestPath.Of("event", session.Get(_shared.Database));
        var filter = Array.ConvertAll(_filters, field => (field.JsonName, ValueOf(field)));
        for (var cursor = session.Get(_cursor)?.FirstOrDefault(); ;)
        {
            var query = RestPath.QueryOf([.. filter, ("cursor", cursor)]);
            var page = await session.SendAsync(new(HttpMethod.Get, path + query), client);
            Show(page);
            cursor = page.GetProperty("cursor").GetString();
            var hasMore = page.GetProperty("more").GetBoolean();
            if (!hasMore && session.Get(_once))
            {
                session.Note("Continue with " + ShellCommand.Of($"--cursor {cursor}"));
                return ExitStatus.Done;
            }

            await Task.Delay(hasMore ? TimeSpan.Zero : Pause, session.Token);
        }
    }

    private string? ValueOf(Field filter)
    {
        var text = session.Get(filter)?.FirstOrDefault();
        return text is not null && Words.IsState(filter.JsonName) ? Words.ToRestStates(text) : text;
    }

    private void Show(JsonElement page)
    {
        session.Note(page.GetProperty("gap").GetBoolean() ? "Some changes were lost. Showing new ones." : null);
        foreach (var change in page.GetProperty("events").EnumerateArray())
        {
            var state = change.TryGetProperty("deleted", out _) ? "deleted" : $"{change.GetProperty("state")}";
            var at = Cells.TextOfTime(change.GetProperty("at").GetInt64());
            var job = $"{change.GetProperty("collection")}/{change.GetProperty("id")}";
            var route = change.GetProperty("route");
            var word = Words.OfState(state);
            session.Output.WriteResult($"{at,-24}  {word,-9}  {route}  {job}", change);
        }
    }

    private Command Activity() => session.ListCommand(
        "activity",
        """
        Show which routes have failed in the last hour, why, how late their jobs were sent, and how long they ran

          tm activity shop
          tm activity shop --range week       # the history of the database
          tm activity shop --route hook       # the history of a route, with its recent attempts and changes
        """,
        [_shared.Database, .. _history.Options],
        () => _history.IsRequested ? _history.ShowAsync(session.Get(_shared.Database)) : ShowActivityAsync());

    private async Task<int> ShowActivityAsync()
    {
        var path = RestPath.Of("activity", session.Get(_shared.Database));
        var activity = await session.SendAsync(new(HttpMethod.Get, path));
        if (session.Output.HasRows)
        {
            await session.Output.WriteListAsync(activity.GetProperty("routes"), Columns);
            NoteWorkers(activity.GetProperty("routes"));
        }
        else
        {
            session.Output.WriteObject(activity);
        }

        session.Note(activity.GetProperty("complete").GetBoolean()
            ? null
            : "Attempts may be missing: a node did not respond, has stopped in this hour, or tracks too many routes.");
        return ExitStatus.Done;
    }

    private static string? NameOf(string? worker, JsonElement route) =>
        route.TryGetProperty("busy_workers", out var busy) && busy.EnumerateArray().Any(one => one.ValueEquals(worker))
            ? $"{worker} (busy)"
            : worker;

    private void NoteWorkers(JsonElement routes)
    {
        foreach (var route in routes.EnumerateArray())
        {
            if (route.TryGetProperty("workers", out var workers))
            {
                var names = workers.GetArrayLength() == 0
                    ? "no worker is connected"
                    : string.Join(", ", workers.EnumerateArray().Select(worker => NameOf(worker.GetString(), route)));
                session.Note($"Workers of {route.GetProperty("id")}: {names}");
            }
        }
    }
}
