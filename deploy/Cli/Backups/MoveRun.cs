namespace TimeMachine.Cli.Backups;

/// <summary>Moves the contents of a local node to a cluster.</summary>
/// <remarks>The directory is renamed first, so that no application runs its jobs again. Its name and its
/// <see cref="MoveState"/> show how far the move has come, so the command can be repeated after an interruption, but
/// not after its success.</remarks>
internal sealed class MoveRun(Session session, string directory, bool mayMerge)
{
    private readonly string _path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));

    private string Moving => _path + ".moving";

    private string Moved => _path + ".moved";

    private string Backup => Path.Combine(Moving, "move.backup");

    private string StateFile => Path.Combine(Moving, "move.json");

    public async Task<int> RunAsync()
    {
        if (Path.Exists(Moved))
        {
            throw new InvalidDataException($"'{Moved}' exists, so this node has been moved already.");
        }

        if (!Directory.Exists(Moving))
        {
            new LocalDirectory(_path).CheckUsed();
        }

        var client = await session.PatientClientAsync();
        var cluster = (await client.GetClusterAsync(session.Token)).Fingerprint
            ?? throw new InvalidDataException("The cluster is too old for a move. Upgrade all its nodes first.");
        var state = MoveState.Read(StateFile);
        if (state is null)
        {
            await BeginAsync(client);
        }
        else if (state.Cluster != cluster)
        {
            throw new InvalidDataException(
                $"This move has begun with another cluster than the one at {session.Target.Urls[0]}. Repeat it with "
                + $"the cluster whose fingerprint is {state.Cluster}. Only if that is gone, delete '{StateFile}'.");
        }

        try
        {
            await TransferAsync(client, cluster, state);
        }
        catch
        {
            session.Note($"The move is incomplete, and the node waits in '{Moving}'. Repeat the command.");
            throw;
        }

        Directory.Move(Moving, Moved);
        session.Note($"The node is moved. Set the application's Urls and ApiKey, and start it. Delete '{Moved}' once "
            + "you no longer need it or its encryption.key.");
        return ExitStatus.Done;
    }

    private async Task BeginAsync(TimeMachineClient client)
    {
        if (await RestoreTarget.HasDatabasesAsync(session, client) && !mayMerge)
        {
            throw new InvalidDataException(
                $"The cluster at {session.Target.Urls[0]} is not empty. If it is the right one, add --merge. Its own "
                + "routes, schedules and jobs then stay in place of those with the same ids.");
        }

        if (!Directory.Exists(Moving))
        {
            if (new LocalDirectory(_path).HasHolder)
            {
                throw new InvalidDataException("The node is running. Stop the application, so that no job runs twice.");
            }

            Directory.Move(_path, Moving);
        }

        if (!File.Exists(Backup))
        {
            await BackUpAsync();
        }
    }

    /// <summary>The cluster has nothing yet, so after a failure the application gets its directory back.</summary>
    private async Task BackUpAsync()
    {
        try
        {
            await using var visit = new NodeVisit();
            await visit.OpenAsync(new LocalDirectory(Moving), session.Token);
            using var handler = visit.Access.CreateHandler();
            using var client = new TimeMachineClient(
                new() { Urls = { visit.Access.Url }, ApiKey = visit.Access.Key, Handler = handler });
            var maker = new BackupMaker(new BackupSource(client, database: null), TimeProvider.System);
            if ((await maker.WriteFileAsync(Backup, session.Token)).Gaps is { } gaps)
            {
                var repair = ShellCommand.Of($"tm node repair --local {_path}");
                throw new InvalidDataException($"Nothing was moved, because {gaps} cannot be read. Run: {repair}");
            }
        }
        catch when (!File.Exists(Backup))
        {
            Directory.Move(Moving, _path);
            throw;
        }
    }

    private async Task TransferAsync(TimeMachineClient client, string cluster, MoveState? state)
    {
        await using var content = BackupDirectory.OpenFile(Backup);
        var file = await BackupFile.CheckAsync(content, Backup);
        var routes = file.ActiveRoutesOf(database: null);
        var all = await file.ReadRoutesAsync();
        var isNextInDoubt = state is { IsRestored: false } && await MayHaveForgottenAsync(client, all, state);
        var isRepeat = state is not null;
        if (state is null)
        {
            var existing = await ReadPausesAsync(client, all);
            var missing = all.Select(PathOf).Where(path => !existing.ContainsKey(path));
            state = new(cluster, IsRestored: false, missing.ToDictionary(static path => path, static _ => 0L));
            state.Write(StateFile);
        }

        // Once a route is resumed, a missing job may have run. So a complete restore is never repeated.
        if (!state.IsRestored)
        {
            var options = new RestoreOptions(Backup, Database: null)
            {
                Overdue = "send",
                MayMerge = true,
                HasStayedStopped = true,
                IgnoresLimits = true,
            };
            var begun = state;
            var pages = new MovedPages(
                begun.PageCount, isNextInDoubt, count => (begun with { PageCount = count }).Write(StateFile));
            await new RestoreRun(session, options).MoveAsync(file, pages);
            var own = state.Routes;

            // Since an interruption, an operator may have paused a route that the move had written.
            var written = await ReadPausesAsync(
                client, routes.Where(route => own.ContainsKey(PathOf(route))), onlyOfRestore: isRepeat);
            state = new(cluster, IsRestored: true, written);
            state.Write(StateFile);
        }

        await ResumeAsync(client, routes, state);
    }

    /// <summary>Returns whether a job of the interrupted page may have run, and its retention may have ended.</summary>
    private async Task<bool> MayHaveForgottenAsync(
        TimeMachineClient client, List<(string Db, string Id)> routes, MoveState state)
    {
        var pauses = await ReadPausesAsync(client, routes);
        var sending = routes.Where(route => pauses.TryGetValue(PathOf(route), out var version)
            && (version == 0 || !state.Routes.ContainsKey(PathOf(route))));
        foreach (var db in sending.Select(static route => route.Db).Distinct())
        {
            var database = await session.SendAsync(new(HttpMethod.Get, RestPath.Of("database", db)), client);
            var elapsedMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() - state.SavedAtMs;
            var retentions = database.GetProperty("effective").EnumerateObject()
                .Where(static limit => limit.Name is "finished_retention_ms" or "dead_retention_ms")
                .Where(static limit => limit.Value.ValueKind == JsonValueKind.Number);

            // The rest of the command takes time too, and a clock that was set back proves nothing.
            if (elapsedMs < 0 || retentions.Any(limit => elapsedMs >= limit.Value.GetInt64() / 2))
            {
                return true;
            }
        }

        return false;
    }

    private async Task ResumeAsync(
        TimeMachineClient client, IReadOnlyList<(string Db, string Id)> routes, MoveState state)
    {
        var pauses = await ReadPausesAsync(client, routes);
        foreach (var (db, id) in routes.Where(route => pauses.GetValueOrDefault(PathOf(route)) > 0))
        {
            var path = PathOf((db, id));
            if (pauses[path] != state.Routes.GetValueOrDefault(path)
                || !await RouteResume.TryAsync(session, client, path, pauses[path]))
            {
                var command = session.Suggest($"tm route resume {db} {id}");
                session.Note($"Route {db}/{id} was paused in the cluster, so its jobs wait. To resume it: {command}");
            }
        }
    }

    private static string PathOf((string Db, string Id) route) => RestPath.Of("route", route.Db, route.Id);

    /// <returns>For the path of each route that exists: its version if it is paused, and otherwise 0.</returns>
    private async Task<Dictionary<string, long>> ReadPausesAsync(
        TimeMachineClient client, IEnumerable<(string Db, string Id)> routes, bool onlyOfRestore = false)
    {
        var pauses = new Dictionary<string, long>();
        foreach (var path in routes.Select(PathOf))
        {
            try
            {
                var route = await session.SendAsync(new(HttpMethod.Get, path), client);
                var isPaused = route.GetProperty("paused").GetBoolean()
                    && (!onlyOfRestore || route.TryGetProperty("paused_by_restore", out _));
                pauses[path] = isPaused ? route.GetProperty("version").GetInt64() : 0;
            }
            catch (TimeMachineException refusal) when (refusal.Error.Status == 404)
            {
                continue;
            }
        }

        return pauses;
    }
}
