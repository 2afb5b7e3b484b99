namespace TimeMachine.Cli.Commands;

internal sealed class DatabaseCommands(Session session)
{
    private readonly Symbols _shared = new(session);
    private readonly Field[] _limits =
    [
        Field.Number("--routes-max", "routes_max", "The most routes"),
        Field.Number("--jobs-max", "jobs_max", "The most unfinished jobs"),
        Field.Number("--job-bytes-max", "job_bytes_max", "The most bytes of all stored jobs"),
        Field.Number("--claims-max", "claims_max", "The most jobs that each node sends at once"),
        Field.Number("--request-bytes-max", "request_bytes_max", "The most memory for request bodies on each node"),
        Field.List("--allow-network", "allow_networks", "network", "A private network or name that webhooks may reach"),
        Field.Duration("--finished-retention", "finished_retention_ms", "How long finished jobs stay readable"),
        Field.Duration("--dead-retention", "dead_retention_ms", "How long dead and unknown jobs stay. Default: no end"),
        Field.Switch("--keep-succeeded", "keep_delivered", "Whether all succeeded jobs are kept for 'tm job replay'"),
    ];

    private readonly Option<bool> _undecided = new("--undecided")
    {
        Description = "Lists those with dead or unknown jobs instead, even without a route. Jobs in doubt are unknown",
    };

    private string Path => RestPath.Of("database", session.Get(_shared.Database));

    public static Command Create(Session session)
    {
        var databases = new DatabaseCommands(session);
        return Symbols.Group(
            "database",
            "List databases, set their limits, and delete them",
            databases.List(),
            databases.Get(),
            databases.Set(),
            databases.Delete());
    }

    private Command List() => session.ListCommand(
        "list",
        "List the databases that have a route or custom limits",
        [_shared.Limit, _undecided],
        () => session.Get(_undecided)
            ? _shared.ListAsync(
                session.ListAsync("/database", "databases", ("undecided", "true")),
                "db", "usage.dead", "usage.unknown", "usage.routes")
            : _shared.ListAsync(
                session.ListAsync("/database", "databases"), "db", "usage.routes", "effective.jobs_max"),
        idField: "db");

    private Command Get() => session.Command(
        "get",
        "Show the limits and the usage of a database",
        [_shared.Database],
        () => session.ShowAsync(new(HttpMethod.Get, Path)));

    private Command Set()
    {
        var reset = Symbols.Reset(_limits);
        return session.Command(
            "set",
            "Change some limits of a database, and keep the others",
            [_shared.Database, .. _limits, reset],
            () => SetAsync(Field.Read(session, _limits), session.Get(reset)!));
    }

    private Command Delete() => session.Command(
        "delete",
        "Delete a database that has no routes, schedules or unfinished jobs",
        [_shared.Database, _shared.IfVersion],
        () => session.ShowAsync(new(HttpMethod.Delete, Path)
        {
            Options = new() { IfVersion = session.Get(_shared.IfVersion) },
        }));

    // The REST interface replaces all limits, so the current ones are sent again.
    private async Task<int> SetAsync(Dictionary<string, string> body, string[] reset)
    {
        if (body.Count + reset.Length == 0)
        {
            throw new FormatException("Give a limit to change. See 'tm database set --help'.");
        }

        var current = await session.SendAsync(new(HttpMethod.Get, Path));
        foreach (var limit in _limits.Where(limit => !reset.Contains(limit.SettingName)))
        {
            if (current.TryGetProperty(limit.JsonName, out var value))
            {
                body.TryAdd(limit.JsonName, value.GetRawText());
            }
        }

        var version = current.GetProperty("version").GetInt64();
        return await session.ShowAsync(new(HttpMethod.Put, Path, Field.ObjectOf(body))
        {
            Options = version == 0 ? new() { IfAbsent = true } : new() { IfVersion = version },
        });
    }
}
