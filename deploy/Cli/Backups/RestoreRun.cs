using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Backups;

/// <summary>Writes a backup into a cluster.</summary>
internal sealed class RestoreRun(Session session, RestoreOptions options)
{
    private const string InUseWarning = """
        The cluster is in use. Existing jobs, schedules and limits of databases stay as they are.
        Routes of the backup replace those with the same names, with their addresses and secrets, and are paused.
        Routes, schedules and jobs that were deleted after the backup come back. New versions are much higher.
        So do jobs that have succeeded or were cancelled since, if their retention has ended, and they are sent.
        To restore only what a recovery or a repair has lost, use --fill instead.
        """;

    private readonly SilentRoutes _silentRoutes = new(options);
    private readonly long _nowMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Checks the file, asks what to do with overdue jobs, and restores all or one database.</summary>
    public async Task<int> RunAsync()
    {
        _ = options.Overdue is null ? null : RestoreOptions.ExpireBefore(options.Overdue, _nowMs);
        await using var content = BackupDirectory.OpenFile(options.Path);
        var file = await CheckAsync(content);
        _silentRoutes.Check(file);
        var overdueCount = file.Due.TakeWhile(due => due <= _nowMs).Count();
        session.Note(overdueCount > 0 ? _silentRoutes.NoteAbout(file) : null);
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
                "The cluster is not empty: 'tm database list' shows its databases. After a recovery or a repair, add "
                + "--fill, which restores only what was lost. Otherwise add --db to restore one database, or --merge "
                + "for all. These replace and pause routes, and can send jobs that were cancelled after the backup.");
        }

        session.Note(isInUse ? InUseWarning : null);
        var common = new JsonObject
        {
            ["expire_before"] = overdueCount == 0 ? null : AskAboutOverdue(file, overdueCount),
            ["restore_cancelled"] = options.RestoresCancelled,
            ["db"] = options.Database,
        };
        if (isInUse && !options.IgnoresLimits)
        {
            common["check_limits"] = true;
        }

        var pages = new PageSender(session, client, file, "/restore");
        await RestoreAsync(new Restore(pages, common), withKeys: !isInUse && options.Database is null);
        session.Note("Routes with secrets or headers need the encryption key of the old cluster: see docs/backup.md.");
        session.Note($"The restored routes are paused. To resume those that were active:\n  {options.ResumeCommand}");
        return ExitStatus.Done;
    }

    /// <summary>Checks the file, and restores only what was lost.</summary>
    public async Task<int> FillAsync()
    {
        options.CheckForFill();
        await using var content = BackupDirectory.OpenFile(options.Path);
        var file = await CheckAsync(content);
        var pages = new PageSender(session, await session.PatientClientAsync(), file, "/restore/fill");
        await new FillRun(session, pages, options.Database ?? file.Database).RunAsync(options.IsDryRun);
        return ExitStatus.Done;
    }

    public async Task<int> ResumeAsync()
    {
        await using var content = BackupDirectory.OpenFile(options.Path);
        var file = await CheckAsync(content);
        var routes = file.ActiveRoutesOf(options.Database);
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

    private async Task<BackupFile> CheckAsync(Stream content)
    {
        var file = await BackupFile.CheckAsync(content, options.Path);
        session.Note(file.Gaps is null ? null : $"This backup is partial. It lacks {file.Gaps}.");
        return file.Database is { } only && (options.Database ?? only) != only
            ? throw new InvalidDataException($"{options.Path} has only the database '{only}'.")
            : file;
    }

    private async Task RestoreAsync(Restore restore, bool withKeys)
    {
        await restore.Pages.SendAsync(restore.Common, data: null);
        if (withKeys)
        {
            // Keys come first: if the command is interrupted here, the cluster still counts as empty.
            await RestoreAsync(restore, "keys");
        }
        else
        {
            session.Note("API keys are skipped, because revoked keys would work again.");
        }

        var limits = await RestoreAsync(restore, "databases");
        session.Note(limits is (0, 0)
            ? null
            : $"{limits.Restored} databases got the limits of the backup. "
                + $"{limits.Skipped} databases keep their current limits.");
        var routes = await RestoreAsync(restore, "routes");
        var fieldsForJobs = _silentRoutes.AddedTo(restore.Common, restore.Pages.File);
        var jobs = await RestoreAsync(restore with { Common = fieldsForJobs }, "jobs");
        var schedules = await RestoreAsync(restore, "schedules");
        if (options.Database is { } name && (limits, routes, jobs, schedules) == default)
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
            + $"{Output.TextOfTime(file.Due[0])}.");
        session.Note(options.HasStayedStopped ? null : "The old cluster may have sent some of them after the backup.");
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
        var total = kind == "jobs" && options.Database is null ? restore.Pages.File.JobCount : (long?)null;
        await Progress.ShowAsync(session, kind, total, report => restore.Pages.SendAllAsync(
            kind,
            restore.Common,
            page =>
            {
                var pageRestored = page.GetProperty("restored").GetInt64();
                var pageSkipped = page.GetProperty("skipped").GetInt64();
                Interlocked.Add(ref restored, pageRestored);
                Interlocked.Add(ref skipped, pageSkipped);
                report(pageRestored + pageSkipped);
                if (page.TryGetProperty("paused_routes", out var paused))
                {
                    _silentRoutes.AddPaused(paused);
                }
            }));
        return (restored, skipped);
    }

    /// <param name="Pages">The backup and the cluster.</param>
    /// <param name="Common">The fields that all requests share.</param>
    private sealed record Restore(PageSender Pages, JsonObject Common);
}
