using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using TimeMachine.Silo.Hosting;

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

    /// <summary>Adds a backup to a directory, and keeps a number of this cluster's backups.</summary>
    /// <exception cref="FormatException">The directory does not exist.</exception>
    public async Task<int> RotateAsync(string path, int keptCount, bool allowsUnsafeDisk)
    {
        if (!Directory.Exists(path))
        {
            throw new FormatException($"There is no directory '{path}'. With --keep, the argument is a directory.");
        }

        if (!allowsUnsafeDisk && BackupDisks.FindRisk(path, session.Terminal.Variable) is { } risk)
        {
            throw new InvalidDataException(risk);
        }

        var folder = FolderAt(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)));
        folder.Ensure();
        var cluster = await (await session.PatientClientAsync()).GetClusterAsync(session.Token);
        if (cluster.Fingerprint is null)
        {
            session.Note("No backup is deleted until the nodes are upgraded, because they do not name their cluster.");
            keptCount = int.MaxValue;
        }

        var directory = SeriesIn(path, cluster.Fingerprint ?? "unknown");
        using var held = directory.TryLock() ?? throw new IOException($"Another backup is being written to '{path}'.");
        Remember(folder);
        directory.Rotate(keptCount);
        var now = TimeProvider.System.GetUtcNow();
        var result = await MakeAsync(maker => directory.AddAsync(held, maker, now, session.Token));
        await RecordAsync(result);
        session.Output.WriteResult(result.Path, Output.ElementOf(new JsonObject { ["file"] = result.Path }));
        directory.Rotate(keptCount);
        return Finish(result);
    }

    /// <summary>The series differs from that of the nodes, which have their own number of backups to keep.</summary>
    private BackupDirectory SeriesIn(string path, string fingerprint)
    {
        var subject = database is null ? "cluster-tm" : "db-" + Uri.EscapeDataString(database);
        return new BackupDirectory(path, $"{subject}-{Uri.EscapeDataString(fingerprint)}")
        {
            OnDeleted = name => session.Note($"deleted {name}"),
            OnKept = file => session.Note(
                $"A repair or a recovery may have lost jobs. '{file}' is the last complete backup from before it, so "
                + $"it is kept until you delete '{file}{BackupDirectory.KeepSuffix}'."),
        };
    }

    private BackupFolder FolderAt(string path)
    {
        var name = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(path)), 0, 8);
        var notes = Path.Combine(Path.GetDirectoryName(session.Profiles.Path)!, "backup-directories");
        return new BackupFolder(path, note: Path.Combine(notes, name));
    }

    /// <summary>A container or a service often has no writable home, and must still make its backup.</summary>
    private void Remember(BackupFolder folder)
    {
        try
        {
            folder.Remember();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            session.Note($"tm cannot note this directory, so it would not notice a missing disk: {error.Message}");
        }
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
                Cluster = await source.FindFingerprintAsync(session.Token),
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
