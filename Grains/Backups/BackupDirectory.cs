using System.Security.Cryptography;
using System.Text;
using TimeMachine.Grains.Offline;

namespace TimeMachine.Grains.Backups;

/// <summary>A series of backups in a directory. Other files in the directory are never touched.</summary>
/// <remarks>Each method may throw <see cref="IOException"/> and <see cref="UnauthorizedAccessException"/>.</remarks>
public sealed class BackupDirectory
{
    /// <summary>A file whose name is that of a backup with this suffix takes the backup out of the rotation.</summary>
    internal const string KeepSuffix = ".keep";

    private const int PartialCountMax = 2;

    private readonly string _path;
    private readonly string _series;
    private readonly bool _isNumbered;

    /// <summary>Opens the series of <c>tm</c>, which is ordered by the times in its names.</summary>
    /// <param name="path">The directory.</param>
    /// <param name="database">The only database in the backups; null for the whole cluster.</param>
    public BackupDirectory(string path, string? database)
        : this(path, database is null ? "cluster" : "db-" + Uri.EscapeDataString(database), isNumbered: false)
    {
    }

    private BackupDirectory(string path, string series, bool isNumbered)
    {
        _path = path;
        _series = series;
        _isNumbered = isNumbered;
    }

    internal string LockFile => Path.Combine(_path, $".{_series}.lock");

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

    /// <summary>Returns the path of a backup that begins at a time.</summary>
    public string FileFor(DateTimeOffset time)
    {
        int? number = _isNumbered ? (List().Find(IsFinished)?.Number ?? 0) + 1 : null;
        return Path.Combine(_path, BackupName.TextOf(_series, number, time));
    }

    /// <summary>Adds a backup that is verified and durable.</summary>
    public async Task<BackupResult> AddAsync(BackupMaker maker, string file, CancellationToken token)
    {
        ArgumentNullException.ThrowIfNull(maker);
        var result = await maker.WriteFileAsync(file, token);
        DiskNames.Sync(_path);
        return result;
    }

    /// <summary>Deletes the files of earlier runs that were killed, and returns their names.</summary>
    public List<string> DeleteDrafts(string next) => Delete(ListBefore(next, BackupState.Draft));

    /// <summary>Deletes the backups that a new one displaces, and returns their names. A partial backup displaces
    /// only other partial ones.</summary>
    public List<string> Rotate(string newest, int keptCount)
    {
        var partials = ListBefore(newest, BackupState.Partial);
        if (NameOf(newest).State == BackupState.Partial)
        {
            return Delete(partials.Skip(PartialCountMax - 1));
        }

        List<BackupName> completes = [NameOf(newest), .. ListBefore(newest, BackupState.Complete)];
        if (completes.Count < keptCount)
        {
            return [];
        }

        var oldestKept = completes[keptCount - 1];
        return Delete(completes.Concat(partials).Where(name => name.Position.CompareTo(oldestKept.Position) < 0));
    }

    /// <summary>Opens the series of a cluster's nodes. Its name differs between clusters, so a new and empty cluster
    /// never displaces the backups of a lost one. It is numbered, so its order does not depend on a clock.</summary>
    internal static BackupDirectory OfNodes(string path, string clusterIdentity)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(clusterIdentity));
        return new BackupDirectory(path, "cluster-" + Convert.ToHexStringLower(hash, 0, 4), isNumbered: true);
    }

    internal BackupName? FindLastComplete() => List().Find(static name => name.State == BackupState.Complete);

    /// <summary>Takes a backup out of the rotation, and returns its path.</summary>
    internal string Keep(BackupName name)
    {
        var file = Path.Combine(_path, name.Text);
        BackupDraft.OpenPrivate(file + KeepSuffix, FileMode.OpenOrCreate, FileShare.Read).Dispose();
        DiskNames.Sync(_path);
        return file;
    }

    private static bool IsFinished(BackupName name) => name.State != BackupState.Draft;

    private BackupName NameOf(string file) => BackupName.Parse(Path.GetFileName(file), _isNumbered)
        ?? throw new ArgumentException($"'{file}' is not a backup of this series.", nameof(file));

    /// <summary>Lists the files of the series, newest first.</summary>
    private List<BackupName> List() =>
    [
        .. Directory.EnumerateFiles(_path).Select(file => BackupName.Parse(Path.GetFileName(file), _isNumbered))
            .OfType<BackupName>().Where(name => name.Series == _series)
            .OrderByDescending(static name => name.Position),
    ];

    /// <summary>Skips the files that have a .keep marker. A file with a later name is left out too, because one of two
    /// clocks was wrong.</summary>
    private List<BackupName> ListBefore(string limit, BackupState state)
    {
        var position = NameOf(limit).Position;
        var marks = Directory.EnumerateFiles(_path, "*" + KeepSuffix).Select(Path.GetFileName).ToHashSet();
        return List().FindAll(name => name.State == state
            && name.Position.CompareTo(position) < 0
            && !marks.Contains(name.Text + KeepSuffix));
    }

    private List<string> Delete(IEnumerable<BackupName> files)
    {
        var names = files.Select(static name => name.Text).ToList();
        names.ForEach(name => BackupDraft.Disk.DeleteFile(Path.Combine(_path, name)));
        return names;
    }
}
