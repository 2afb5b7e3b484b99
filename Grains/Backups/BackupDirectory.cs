using TimeMachine.Grains.Offline;
using TimeMachine.Storage.Files;

namespace TimeMachine.Grains.Backups;

/// <summary>The backups of one cluster in a directory, and their rotation. Other files are never touched.</summary>
/// <remarks>The name of the series has the cluster's fingerprint, so a new and empty cluster never displaces the
/// backups of a lost one. The files are numbered, so their order does not depend on a clock. Each method may throw
/// <see cref="IOException"/> and <see cref="UnauthorizedAccessException"/>.</remarks>
/// <param name="path">The directory.</param>
/// <param name="series">The start of the files' names.</param>
public sealed class BackupDirectory(string path, string series)
{
    /// <summary>A file whose name is that of a backup with this suffix takes the backup out of the rotation.</summary>
    public const string KeepSuffix = ".keep";

    private const int PartialCountMax = 2;

    /// <summary>Gets the name of each deleted file.</summary>
    public Action<string>? OnDeleted { get; init; }

    /// <summary>Gets the path of the last backup from before a loss, when it is taken out of the rotation.</summary>
    public Action<string>? OnKept { get; init; }

    /// <summary>Makes the names in a directory durable. A share that has no such sync leaves that to its server.
    /// </summary>
    internal Func<string, bool> Sync { get; init; } = DiskNames.TrySync;

    /// <summary>Opens a backup. The newest one of a directory is no safe default: it may be of the empty cluster.
    /// </summary>
    /// <exception cref="FormatException">The path is a directory. The message lists its backups.</exception>
    public static FileStream OpenFile(string file)
    {
        if (!Directory.Exists(file))
        {
            return File.OpenRead(file);
        }

        var directory = new DirectoryInfo(file);
        var lines = directory.EnumerateFiles("*.backup")
            .Concat(directory.EnumerateFiles("*.backup" + BackupMaker.PartialSuffix))
            .Select(static found => $"\n  {found.FullName}  {found.Length:N0} bytes")
            .Order(StringComparer.Ordinal).DefaultIfEmpty(" it has none.");
        throw new FormatException($"'{file}' is a directory. Name one of its backups:{string.Concat(lines)}");
    }

    /// <summary>Replaces a small file that belongs to a backup, at once and durably.</summary>
    public static void ReplaceFile(string file, ReadOnlySpan<byte> content)
    {
        using var draft = new BackupDraft(file);
        draft.Stream.Write(content);
        draft.Commit(file);
        DiskNames.TrySync(Path.GetDirectoryName(file)!);
    }

    /// <summary>Takes the lock that each change of the series needs. Returns null if another process has it.</summary>
    public SeriesLock? TryLock() => SeriesLock.TryTake(Path.Combine(path, $".{series}.lock"));

    /// <summary>Adds a backup that is verified and durable, or none.</summary>
    public async Task<BackupResult> AddAsync(
        SeriesLock held, BackupMaker maker, DateTimeOffset now, CancellationToken token)
    {
        ArgumentNullException.ThrowIfNull(maker);
        var files = List();
        Delete(files.Where(static name => name.State == BackupState.Draft));
        var number = (files.Find(static name => name.State != BackupState.Draft)?.Number ?? 0) + 1;
        var file = Path.Combine(path, BackupName.TextOf(series, number, now));
        try
        {
            var result = await maker.WriteFileAsync(file, verified => KeepLastIfLost(held, verified), token);
            SyncOrDelete(result.Path);
            return result;
        }
        catch (IOException error) when (error is StorageFullException || RealFileSystem.IsFull(error))
        {
            throw new IOException(
                $"The disk of '{path}' is full. Free some space, or lower Backup:Keep (--keep in tm).", error);
        }
    }

    /// <summary>Deletes the complete backups beyond a number, and the partial ones that are no longer needed. Call it
    /// also before a backup, so that a lower number frees a full disk. The caller must have the lock.</summary>
    public void Rotate(int keptCount)
    {
        var files = ListRotated();
        var completes = files.FindAll(static name => name.State == BackupState.Complete);
        var oldestKept = completes.ElementAtOrDefault(keptCount - 1)?.Number ?? 0;
        var partials = files.Where(static name => name.State == BackupState.Partial)
            .Where((name, newerCount) => newerCount >= PartialCountMax || name.Number < oldestKept);
        List<BackupName> surplus = [.. completes.Skip(keptCount), .. partials];
        if (surplus.Count > 0)
        {
            // The writer of the newest file may have been killed before it synced the name.
            Sync(path);
            Delete(surplus);
        }
    }

    /// <summary>Counts the complete backups that are in the rotation.</summary>
    internal int CountComplete() => ListRotated().Count(static name => name.State == BackupState.Complete);

    internal BackupName? FindLastComplete() => List().Find(static name => name.State == BackupState.Complete);

    /// <summary>A backup after a repair or a recovery is complete, but lacks the lost jobs. The earlier one is marked
    /// before the new one has its name, so that no crash lets a rotation delete it.</summary>
    private void KeepLastIfLost(SeriesLock held, BackupResult next)
    {
        if (next.Gaps is not null || next.LossSum == 0 || held.HasSeen(next.LossSum))
        {
            return;
        }

        if (FindLastComplete() is { } last)
        {
            var file = Path.Combine(path, last.Text);
            BackupDraft.OpenPrivate(file + KeepSuffix, FileMode.OpenOrCreate, FileShare.Read).Dispose();
            Sync(path);
            OnKept?.Invoke(file);
        }

        held.NoteSeen(next.LossSum);
    }

    /// <summary>A file whose name may not be durable must not count as the last backup.</summary>
    private void SyncOrDelete(string file)
    {
        try
        {
            Sync(path);
        }
        catch (IOException)
        {
            BackupDraft.Disk.DeleteFile(file);
            throw;
        }
    }

    /// <summary>Lists the files of the series, newest first.</summary>
    private List<BackupName> List() =>
    [
        .. Directory.EnumerateFiles(path).Select(static file => BackupName.Parse(Path.GetFileName(file)))
            .OfType<BackupName>().Where(name => name.Series == series)
            .OrderByDescending(static name => (name.Number, name.Time)),
    ];

    private List<BackupName> ListRotated()
    {
        var marks = Directory.EnumerateFiles(path, "*" + KeepSuffix).Select(Path.GetFileName).ToHashSet();
        return List().FindAll(name => !marks.Contains(name.Text + KeepSuffix));
    }

    private void Delete(IEnumerable<BackupName> files)
    {
        foreach (var name in files)
        {
            BackupDraft.Disk.DeleteFile(Path.Combine(path, name.Text));
            OnDeleted?.Invoke(name.Text);
        }
    }
}
