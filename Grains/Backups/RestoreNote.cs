using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Backups;

/// <summary>Remembers the last restore through this node, so that its next backup does not wait for a day.</summary>
/// <remarks>The note is a file, because the node that <c>tm --local</c> starts for a restore makes no backups. Each
/// method may throw <see cref="IOException"/>. Format: docs/formats/backup.md.</remarks>
internal sealed class RestoreNote(NodeServiceOptions options, TimeProvider time)
{
    private const string NewCluster = "new cluster";

    /// <summary>A restore counts as complete after this time without a page.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(30);

    private readonly string _path = Path.Combine(options.Node.DataDirectory, "last-restore");
    private readonly Lock _lock = new();

    public void NotePage(bool isNewCluster)
    {
        lock (_lock)
        {
            File.WriteAllText(_path, isNewCluster ? NewCluster : "");
            File.SetLastWriteTimeUtc(_path, time.GetUtcNow().UtcDateTime);
        }
    }

    /// <summary>Returns whether a cluster's restore has ended since a backup began. A cluster that is in use and has
    /// several backups does not count: the rotation could delete one that the operator still wants to restore.
    /// </summary>
    public bool Outdates(BackupName backup)
    {
        lock (_lock)
        {
            if (!File.Exists(_path))
            {
                return false;
            }

            var pageAt = new DateTimeOffset(File.GetLastWriteTimeUtc(_path));
            return backup.Time <= pageAt && pageAt + Silence <= time.GetUtcNow()
                && (backup.Number == 1 || File.ReadAllText(_path) == NewCluster);
        }
    }
}
