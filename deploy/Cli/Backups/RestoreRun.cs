using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Backups;

/// <summary>Writes a backup into a cluster.</summary>
internal sealed class RestoreRun(Session session, RestoreOptions options)
{
    private const int PagesAtOnce = 4;
    private readonly long _nowMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Checks the file, asks what to do with overdue jobs, and restores all or one database.</summary>
    public async Task<int> RunAsync()
    {
        _ = options.Overdue is null ? null : RestoreOptions.ExpireBefore(options.Overdue, _nowMs);
        await using var content = File.OpenRead(options.Path);
        var file = await BackupFile.CheckAsync(content, options.Path);
        var overdueCount = file.Due.TakeWhile(due => due <= _nowMs).Count();
        if (options.IsDryRun)
        {
            session.Output.WriteResult(
                $"Dry run: the file is intact. All its databases together have {file.JobCount:N0} jobs, "
                    + $"and {overdueCount:N0} are overdue.",
                Output.ElementOf(new JsonObject { ["jobs"] = file.JobCount, ["overdue"] = overdueCount }));
            return ExitStatus.Done;
        }

        var client = await session.PatientClientAsync();
        var databases = await session.SendAsync(new(HttpMethod.Get, "/database?limit=1"), client);
        var isInUse = databases.GetProperty("databases").GetArrayLength() > 0;
        if (!options.MayMerge && options.Database is null && isInUse)
        {
            throw new InvalidDataException(
                "The cluster is not empty: 'tm database list' shows its databases. Add --db to restore one database, "
                + "or --merge for all. Existing jobs are kept. Routes with the same names are replaced and paused.");
        }

        var common = new JsonObject
        {
            ["offset"] = file.Offset,
            ["expire_before"] = overdueCount == 0 ? null : AskAboutOverdue(file, overdueCount),
            ["restore_cancelled"] = options.RestoresCancelled,
            ["db"] = options.Database,
        };
        await RestoreAsync(new Restore(client, file, common), withKeys: !isInUse && options.Database is null);
        session.Note("Routes with secrets or headers need the encryption key of the old cluster: see docs/backup.md.");
        session.Note($"The restored routes are paused. To resume those that were active:\n  {options.ResumeCommand}");
        return ExitStatus.Done;
    }

    public async Task<int> ResumeAsync()
    {
        await using var content = File.OpenRead(options.Path);
        var file = await BackupFile.CheckAsync(content, options.Path);
        var routes = file.ActiveRoutes.Where(route => (options.Database ?? route.Db) == route.Db).ToList();
        if (options.Database is not null && routes.Count == 0)
        {
            throw new InvalidDataException($"The backup has no active route of a database '{options.Database}'.");
        }

        var (client, resumedCount) = (await session.PatientClientAsync(), 0);
        foreach (var (db, id) in routes)
        {
            try
            {
                await client.Routes(db).ResumeAsync(id, session.Token);
                resumedCount++;
            }
            catch (TimeMachineException refusal) when (refusal.Error.Status is 404 or 409)
            {
                session.Note($"Route {db}/{id} was not resumed: {refusal.Message}");
            }
        }

        session.Output.WriteResult(
            $"resumed: {resumedCount} routes", Output.ElementOf(new JsonObject { ["routes"] = resumedCount }));
        return resumedCount == routes.Count ? ExitStatus.Done : ExitStatus.Refused;
    }

    private async Task RestoreAsync(Restore restore, bool withKeys)
    {
        await SendAsync(restore, data: null);
        if (withKeys)
        {
            // Keys come first: if the command is interrupted here, the cluster still counts as empty.
            await RestoreAsync(restore, "keys");
        }
        else
        {
            session.Note("API keys are skipped, because revoked keys would work again.");
        }

        await RestoreAsync(restore, "databases");
        var routes = await RestoreAsync(restore, "routes");
        var jobs = await RestoreAsync(restore, "jobs");
        var schedules = await RestoreAsync(restore, "schedules");
        if (options.Database is { } name && routes.Restored + jobs.Restored + jobs.Skipped == 0)
        {
            throw new InvalidDataException($"The backup contains no database '{name}'.");
        }

        if (schedules is not (0, 0))
        {
            session.Note($"{schedules.Restored} schedules were restored, and {schedules.Skipped} existed. "
                + "Restored ones skip the times since the backup. 'tm schedule backfill' creates their jobs.");
        }

        session.Output.WriteResult(
            $"restored: {jobs.Restored} jobs, {routes.Restored} routes; {jobs.Skipped} jobs stay as they are",
            Output.ElementOf(new JsonObject
            {
                ["jobs"] = jobs.Restored,
                ["routes"] = routes.Restored,
                ["schedules"] = schedules.Restored,
                ["skipped_jobs"] = jobs.Skipped,
            }));
    }

    private long? AskAboutOverdue(BackupFile file, int overdueCount)
    {
        session.Note($"{overdueCount} of {file.JobCount} jobs in the backup are overdue, the oldest since "
            + $"{Output.TextOfTime(file.Due[0])}.\nThe old cluster may have sent some of them after the backup.");
        if (options.Overdue is null)
        {
            session.Note("Type 'send' to send all of them, 'expire' for none, or a time to send those due after it:");
        }

        var choice = options.Overdue ?? Input.ReadLine(session);
        return RestoreOptions.ExpireBefore(choice, _nowMs);
    }

    private async Task<(long Restored, long Skipped)> RestoreAsync(Restore restore, string kind)
    {
        var (restored, skipped) = (0L, 0L);
        var total = kind == "jobs" && options.Database is null ? restore.File.JobCount : (long?)null;
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = PagesAtOnce, CancellationToken = session.Token };
        await Progress.ShowAsync(session, kind, total, report => Parallel.ForEachAsync(
            restore.File.PagesAsync(kind),
            parallel,
            async (data, _) =>
            {
                var page = await SendAsync(restore, data);
                var pageRestored = page.GetProperty("restored").GetInt64();
                var pageSkipped = page.GetProperty("skipped").GetInt64();
                Interlocked.Add(ref restored, pageRestored);
                Interlocked.Add(ref skipped, pageSkipped);
                report(pageRestored + pageSkipped);
            }));
        return (restored, skipped);
    }

    private Task<JsonElement> SendAsync(Restore restore, string? data)
    {
        var page = restore.Common.DeepClone();
        page["data"] = data;
        var request = new RestRequest(HttpMethod.Post, "/restore", page.ToJsonString());
        return session.SendAsync(request with { ExtraTime = BackupRun.PageTime }, restore.Client);
    }

    /// <param name="Client">The cluster.</param>
    /// <param name="File">The backup.</param>
    /// <param name="Common">The fields that all requests share.</param>
    private sealed record Restore(TimeMachineClient Client, BackupFile File, JsonObject Common);
}
