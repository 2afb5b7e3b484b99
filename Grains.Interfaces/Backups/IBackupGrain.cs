namespace TimeMachine.Grains.Interfaces;

/// <summary>Reads and restores backups; see <see cref="JobsExtensions.Backups"/>.</summary>
[Alias("timemachine.backup")]
public interface IBackupGrain : IGrainWithIntegerKey
{
    /// <summary>Reads the next page of a backup, with every change acknowledged before the call.</summary>
    /// <param name="database">The database to back up; null for all databases.</param>
    /// <param name="cursor">The cursor from the previous page; null for the first page.</param>
    [ResponseTimeout("00:00:30")]
    [Alias("read")]
    public Task<BackupReply> ReadAsync(string? database = null, string? cursor = null);

    /// <summary>Writes a page of a backup into this cluster. Restore the databases and routes first, then the jobs.
    /// Existing records stay, and missing routes come back paused. See <see cref="RestoreSpec.IsNewCluster"/> for jobs
    /// and schedules. A repeat is safe.</summary>
    [ResponseTimeout("00:02:00")]
    [Alias("restore")]
    public Task<RestoreReply> RestoreAsync(RestoreSpec page);
}
