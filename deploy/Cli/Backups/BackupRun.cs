using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Backups;

/// <summary>Backs up a running cluster to a file, to a directory or to the standard output.</summary>
/// <param name="session">The running command.</param>
/// <param name="database">The only database to back up; null for all.</param>
internal sealed class BackupRun(Session session, string? database)
{
    /// <summary>The time that a node may need for one page, beyond the usual timeout.</summary>
    public static readonly TimeSpan PageTime = TimeSpan.FromSeconds(20);

    /// <summary>Writes a verified file, or none.</summary>
    public async Task<int> RunAsync(string path)
    {
        if (path == "-")
        {
            await using var output = Console.OpenStandardOutput();
            return Finish(await MakeAsync(maker => maker.WriteAsync(output, session.Token)));
        }

        var result = await MakeAsync(maker => maker.WriteFileAsync(path, session.Token));
        await RecordAsync(result);
        return Finish(result);
    }

    /// <summary>Adds a backup to a directory. Old ones are deleted only when the new one is checked and durable.
    /// </summary>
    /// <exception cref="FormatException">The directory does not exist.</exception>
    public async Task<int> RotateAsync(string path, int keptCount)
    {
        if (!Directory.Exists(path))
        {
            throw new FormatException($"There is no directory '{path}'. With --keep, the argument is a directory.");
        }

        var directory = new BackupDirectory(path, database);
        var file = directory.FileFor(TimeProvider.System.GetUtcNow());
        directory.DeleteDrafts(file).ForEach(name => session.Note($"deleted {name}"));
        var result = await MakeAsync(maker => directory.AddAsync(maker, file, session.Token));
        await RecordAsync(result);
        session.Output.WriteResult(result.Path, Output.ElementOf(new JsonObject { ["file"] = result.Path }));
        directory.Rotate(result.Path, keptCount).ForEach(name => session.Note($"deleted {name}"));
        return Finish(result);
    }

    private async Task<BackupResult> MakeAsync(Func<BackupMaker, Task<BackupResult>> write)
    {
        var source = await BackupSource.ConnectAsync(session, database);
        BackupResult? result = null;
        await Progress.ShowAsync(session, "jobs", null, async report =>
        {
            var maker = new BackupMaker(source, TimeProvider.System)
            {
                Database = database,
                Patience = session.Patience,
                OnProgress = report,
            };
            result = await write(maker);
        });
        return result!;
    }

    private int Finish(BackupResult result)
    {
        session.Note($"backup: {result.JobCount} jobs, {result.RouteCount} routes, {result.ScheduleCount} schedules");
        if (result.Gaps is null)
        {
            return ExitStatus.Done;
        }

        session.Note($"The backup is partial. It lacks {result.Gaps}. 'tm cluster health' shows the cause.");
        session.Note(result.Path.Length > 0 ? $"It was written to {result.Path}. Keep your older backups." : null);
        return ExitStatus.Refused;
    }

    private async Task RecordAsync(BackupResult result)
    {
        if (database is not null || result.Gaps is not null)
        {
            return;
        }

        try
        {
            await session.SendAsync(new(HttpMethod.Post, "/backup/record"));
        }
        catch (TimeMachineException failure)
        {
            session.Note($"The backup is complete, but the cluster's metrics will not show it: {failure.Message}");
        }
    }
}
