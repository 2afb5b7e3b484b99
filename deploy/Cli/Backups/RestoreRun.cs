using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Backups;

/// <summary>Writes a backup into a cluster.</summary>
internal sealed class RestoreRun(Session session, RestoreOptions options)
{
    private readonly SilentRoutes _silentRoutes = new(options);
    private readonly RestoreReport _report = new(session, options.Database);
    private readonly long _nowMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Checks the file, asks what to do with overdue jobs, and restores all or one database.</summary>
    public async Task<int> RunAsync()
    {
        _ = options.Overdue is null ? null : RestoreOptions.ExpireBefore(options.Overdue, _nowMs);
        await using var content = BackupDirectory.OpenFile(options.Path);
        var file = await CheckAsync(content);
        _silentRoutes.Check(file);
        if (options.IsDryRun)
        {
            session.Output.WriteResult(
                $"Dry run: the file is intact. All its databases together have {file.JobCount:N0} jobs, "
                    + $"and {CountOverdue(file):N0} are overdue.",
                Output.ElementOf(new JsonObject { ["jobs"] = file.JobCount, ["overdue"] = CountOverdue(file) }));
            return ExitStatus.Done;
        }

        if (await RestoreAsync(file))
        {
            var command = options.Database is { } name
                ? session.Suggest($"tm backup resume {options.Path} --db {name}")
                : session.Suggest($"tm backup resume {options.Path}");
            session.Note($"The restored routes are paused. To resume those that were active:\n  {command}");
        }
        else
        {
            _report.NotePaused();
            await _report.NoteStillPausedAsync(await session.PatientClientAsync());
        }

        return ExitStatus.Done;
    }

    /// <summary>Restores the checked backup of stopped nodes. Its routes stay paused.</summary>
    public Task MoveAsync(BackupFile file, MovedPages moved) => RestoreAsync(file, moved);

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
        return await new ResumeRun(session, await CheckAsync(content), options.Database).RunAsync();
    }

    private int CountOverdue(BackupFile file) => file.Due.TakeWhile(due => due <= _nowMs).Count();

    private async Task<BackupFile> CheckAsync(Stream content)
    {
        var file = await BackupFile.CheckAsync(content, options.Path);
        session.Note(file.Gaps is null ? null : $"This backup is partial. It lacks {file.Gaps}.");
        return file.Database is { } only && (options.Database ?? only) != only
            ? throw new InvalidDataException($"{options.Path} has only the database '{only}'.")
            : file;
    }

    /// <returns>Whether the cluster was new.</returns>
    private async Task<bool> RestoreAsync(BackupFile file, MovedPages? moved = null)
    {
        if (options.Database is { } name && !await file.MayHaveAsync(name))
        {
            throw new InvalidDataException($"The backup contains no database '{name}'.");
        }

        var client = await session.PatientClientAsync();
        var pages = new PageSender(session, client, file, "/restore");
        var target = new RestoreTarget(session, client, file);
        var isContinued = await target.IsMarkedAsync();
        var isNew = isContinued || !await target.IsInUseAsync(pages);
        if (!isNew && !options.MayMerge && options.Database is null)
        {
            throw new InvalidDataException(
                "The cluster is not empty, or has been in use. After a recovery or a repair, add --fill, which "
                + "restores only what was lost. Otherwise add --db to restore one database, or --merge for all. "
                + "Existing records then stay, and missing jobs come back in doubt.");
        }

        var fields = FieldsFor(file, isNew);
        await pages.SendAsync(fields, data: null);
        if (!isNew || options.Database is not null)
        {
            session.Note("API keys are skipped, because revoked keys would work again.");
        }
        else if (!isContinued)
        {
            // Keys come first: if the command is interrupted here, the cluster still counts as empty.
            await SendAsync(pages, fields, "keys");
        }

        await (isNew ? target.MarkAsync() : Task.CompletedTask);
        await SendAsync(pages, fields, "databases");
        await SendAsync(pages, fields, "routes");
        var ofJobs = _silentRoutes.AddedTo(fields);
        await (moved is null ? SendAsync(pages, ofJobs, "jobs") : MoveJobsAsync(pages, ofJobs, moved));
        _report.Orphans = await file.ReadOrphanedSchedulesAsync();
        await SendAsync(pages, fields, "schedules");
        await (isNew ? target.UnmarkAsync() : Task.CompletedTask);
        WriteResult();
        return isNew;
    }

    /// <summary>Returns the fields that all requests share. An older node refuses them, which keeps it from replacing
    /// routes.</summary>
    private JsonObject FieldsFor(BackupFile file, bool isNew) => new()
    {
        ["expire_before"] = ChooseExpiry(file, areInDoubt: !isNew && !options.HasStayedStopped),
        ["restore_cancelled"] = options.RestoresCancelled,
        ["check_limits"] = !isNew && !options.IgnoresLimits,
        ["new_cluster"] = isNew,
        ["stayed_stopped"] = options.HasStayedStopped,
        ["replace_routes"] = options.ReplacesRoutes,
        ["db"] = options.Database,
    };

    private long? ChooseExpiry(BackupFile file, bool areInDoubt)
    {
        var overdueCount = CountOverdue(file);
        if (overdueCount == 0 || (areInDoubt && !options.RestoresCancelled && options.Overdue is null))
        {
            return null;
        }

        session.Note(areInDoubt ? null : _silentRoutes.NoteAbout(file));
        session.Note($"{overdueCount} of {file.JobCount} jobs in the backup are overdue, the oldest since "
            + $"{Output.TextOfTime(file.Due[0])}.");
        session.Note(options.HasStayedStopped ? null : "Some of them may have been sent after the backup.");
        if (options.Overdue is null)
        {
            session.Note("Type 'send' to send all of them, 'expire' for none, or a time to send those due after it:");
        }

        return RestoreOptions.ExpireBefore(options.Overdue ?? Input.ReadLine(session), _nowMs);
    }

    private async Task SendAsync(PageSender pages, JsonObject fields, string kind)
    {
        var total = kind == "jobs" && options.Database is null ? pages.File.JobCount : (long?)null;
        await Progress.ShowAsync(session, kind, total, report => pages.SendAllAsync(kind, fields, response =>
        {
            report(_report.Add(kind, response));
            _silentRoutes.Add(response);
        }));
    }

    /// <summary>Sends one page at a time, so that an interruption leaves only one with an unknown outcome.</summary>
    private Task MoveJobsAsync(PageSender pages, JsonObject fields, MovedPages moved) =>
        Progress.ShowAsync(session, "jobs", moved.WrittenCount == 0 ? pages.File.JobCount : null, async report =>
        {
            var inDoubt = fields.DeepClone().AsObject();
            inDoubt["new_cluster"] = false;
            inDoubt["stayed_stopped"] = false;
            var count = moved.WrittenCount;
            await foreach (var data in pages.File.PagesToRestoreAsync("jobs").Skip(count))
            {
                var isInDoubt = moved.IsNextInDoubt && count == moved.WrittenCount;
                if (isInDoubt && BackupFile.OnlyLanesOf(data) is { } lanes)
                {
                    // Only the jobs are in doubt. With them, a lane that has earlier jobs would get no limits.
                    _report.Add("jobs", await pages.SendAsync(fields, lanes));
                }

                report(_report.Add("jobs", await pages.SendAsync(isInDoubt ? inDoubt : fields, data)));
                moved.OnWritten(++count);
            }
        });

    private void WriteResult()
    {
        session.Output.WriteResult(
            $"restored: {_report.Summary}; {_report.CountOf("skipped_jobs")} jobs stay as they are",
            Output.ElementOf(_report.ToJson()));
        if (_report.CountOf("skipped_databases") is > 0 and var keptCount)
        {
            session.Note($"{keptCount} databases keep their current limits.");
        }

        if (_report.CountOf("schedules") > 0 && !options.HasStayedStopped)
        {
            session.Note("Restored schedules skip the times since the backup, which may have run. "
                + "'tm schedule backfill' creates their jobs.");
        }

        if (_report.CountOf("routes") > 0)
        {
            session.Note("Routes with secrets or headers need the old encryption key: see docs/backup.md.");
        }

        _report.NoteKept();
        _report.NoteDoubts();
    }
}
