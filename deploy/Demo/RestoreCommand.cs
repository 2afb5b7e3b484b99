using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;

namespace TimeMachine.Demo;

/// <summary>Writes a backup into a cluster.</summary>
internal sealed class RestoreCommand(
    ClusterCalls cluster, TimeProvider time, TextReader answers, TextWriter output)
{
    /// <summary>So many pages are restored at the same time.</summary>
    private const int PagesAtOnce = 4;

    private static readonly TimeSpan ProgressEvery = TimeSpan.FromSeconds(3);

    /// <summary>Checks the file, asks what to do with overdue jobs, and restores all or one database.</summary>
    public async Task<int> RunAsync(RestoreOptions options)
    {
        await using var content = File.OpenRead(options.Path);
        var file = await BackupFile.CheckAsync(content, options.Path);
        if (options.IsResume)
        {
            return await ResumeAsync(file, options.Database);
        }

        var isInUse = await HasDatabasesAsync();
        if (!options.MayMerge && options.Database is null && isInUse)
        {
            throw new InvalidDataException(
                "The cluster is not empty. To restore into it all the same, add --merge. Jobs that exist stay as they "
                + "are.");
        }

        var expireBefore = await AskAboutOverdueAsync(file, options);
        var common = new JsonObject
        {
            ["offset"] = file.Offset,
            ["expire_before"] = expireBefore,
            ["restore_cancelled"] = options.RestoresCancelled,
            ["db"] = options.Database,
        };
        await cluster.SendAsync(HttpMethod.Post, "/restore", common.DeepClone());
        if (!isInUse && options.Database is null)
        {
            // Keys come first: if the command is interrupted here, the cluster still counts as empty.
            await RestoreAsync(file, "keys", common);
        }
        else
        {
            await output.WriteLineAsync("API keys are skipped, because revoked keys would work again.");
        }

        await RestoreAsync(file, "databases", common);
        var routes = await RestoreAsync(file, "routes", common);
        var jobs = await RestoreAsync(file, "jobs", common);
        if (options.Database is { } name && routes.Restored + jobs.Restored + jobs.Skipped == 0)
        {
            throw new InvalidDataException($"The backup has nothing of a database '{name}'.");
        }

        await output.WriteLineAsync(
            $"restored: {jobs.Restored} jobs, {routes.Restored} routes; {jobs.Skipped} jobs stay as they are");
        await output.WriteLineAsync(
            "Routes with secrets or headers need the encryption key of the old cluster: see docs/backup.md.");
        await output.WriteLineAsync("The restored routes are paused. This command resumes those that were active:");
        await output.WriteLineAsync($"  {options.ResumeCommand}");
        return 0;
    }

    private async Task<bool> HasDatabasesAsync()
    {
        var page = await cluster.SendAsync(HttpMethod.Get, "/database?limit=1", null);
        return page["databases"]?.AsArray().Count > 0;
    }

    private async Task<long?> AskAboutOverdueAsync(BackupFile file, RestoreOptions options)
    {
        var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        var overdue = file.Due.TakeWhile(due => due <= nowMs).Count();
        if (overdue == 0)
        {
            return null;
        }

        await output.WriteLineAsync(
            $"{overdue} of {file.JobCount} jobs in the backup are overdue, the oldest since {TextOf(file.Due[0])}.");
        await output.WriteLineAsync("The old cluster may have sent some of them after the backup.");
        var choice = options.Overdue;
        if (choice is null)
        {
            await output.WriteLineAsync(
                "Type 'send' to send all of them, 'expire' for none, or a time to send those that were due after it:");
            choice = await answers.ReadLineAsync();
        }

        return RestoreOptions.ExpireBefore(choice, nowMs);
    }

    private async Task<(long Restored, long Skipped)> RestoreAsync(BackupFile file, string kind, JsonObject common)
    {
        var (restored, skipped, printed) = (0L, 0L, time.GetTimestamp());
        var open = new Queue<Task<JsonObject>>();
        await foreach (var data in file.PagesAsync(kind))
        {
            var page = common.DeepClone().AsObject();
            page["data"] = data;
            open.Enqueue(cluster.SendAsync(HttpMethod.Post, "/restore", page));
            if (open.Count == PagesAtOnce)
            {
                await CountAsync();
            }
        }

        while (open.Count > 0)
        {
            await CountAsync();
        }

        return (restored, skipped);

        async Task CountAsync()
        {
            var result = await open.Dequeue();
            restored += result["restored"]!.GetValue<long>();
            skipped += result["skipped"]!.GetValue<long>();
            if (time.GetElapsedTime(printed) >= ProgressEvery)
            {
                printed = time.GetTimestamp();
                await output.WriteLineAsync($"  {restored + skipped} {kind}");
            }
        }
    }

    private async Task<int> ResumeAsync(BackupFile file, string? database)
    {
        var routes = file.ActiveRoutes.Where(route => database is null || route.Db == database).ToList();
        if (database is not null && routes.Count == 0)
        {
            throw new InvalidDataException($"The backup has no active route of a database '{database}'.");
        }

        var resumed = 0;
        foreach (var (db, id) in routes)
        {
            var path = $"/route/{Uri.EscapeDataString(db)}/{Uri.EscapeDataString(id)}/resume";
            try
            {
                await cluster.SendAsync(HttpMethod.Post, path, null);
                resumed++;
            }
            catch (HttpRequestException error) when (error.StatusCode is HttpStatusCode.NotFound
                or HttpStatusCode.Conflict)
            {
                await output.WriteLineAsync($"Route {db}/{id} was not resumed: {error.Message}");
            }
        }

        await output.WriteLineAsync($"resumed: {resumed} routes");
        return resumed == routes.Count ? 0 : 1;
    }

    private static string TextOf(long ms) => DateTimeOffset.FromUnixTimeMilliseconds(ms)
        .ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
