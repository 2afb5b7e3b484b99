using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Backups;

/// <summary>Keeps the series of backups in a node's <see cref="BackupSettings.Directory"/> current.</summary>
internal sealed partial class NodeBackups(
    NodeServiceOptions options,
    IOwnCluster cluster,
    BackupStatus status,
    RestoreNote restores,
    TimeProvider time,
    ILogger<NodeBackups> log)
{
    private const int ReasonLengthMax = 300;

    private readonly BackupTimes _times = new(options.Backup.Interval);

    private string Folder => field ??= Path.TrimEndingDirectorySeparator(Path.GetFullPath(options.Backup.Directory));

    private BackupDirectory Series => field ??= new(Folder, "cluster-" + ClusterFingerprint.Of(options))
    {
        OnDeleted = LogDeleted,
        OnKept = file => LogKept(file, file + BackupDirectory.KeepSuffix),
    };

    /// <summary>Makes a backup if one is due. A failure goes to the log and to the health.</summary>
    /// <returns>The time until the next check.</returns>
    public async Task<TimeSpan> CheckAsync(CancellationToken stopping)
    {
        try
        {
            var folder = new BackupFolder(Folder, note: Path.Combine(options.Node.DataDirectory, "backup-directory"));
            folder.Ensure();
            using var held = Series.TryLock();
            ReadLast(held);
            if (held is not null)
            {
                Series.Rotate(options.Backup.Keep);
                folder.Remember();
                await BackUpIfDueAsync(held, stopping);
            }
        }
        catch (Exception error) when (error is not OutOfMemoryException && !stopping.IsCancellationRequested)
        {
            NoteFailure(error);
        }

        return _times.UntilNextCheck(time.GetUtcNow());
    }

    private void ReadLast(SeriesLock? held)
    {
        var last = Series.FindLastComplete();
        _times.NoteLast(last?.Time);
        if (last is not null)
        {
            status.NoteLast(last.Time);
            CheckForRestore(last);
        }
        else if (held is not null && status.LastAt is null)
        {
            status.NoteNone(since: held.WrittenAt);
        }
    }

    /// <summary>In a cluster that was in use, the extra backup must not displace one that the operator may still want
    /// to restore.</summary>
    private void CheckForRestore(BackupName last)
    {
        if (restores.FindComplete() is var (lastPageAt, isNewCluster) && last.Time <= lastPageAt
            && (isNewCluster || Series.CountComplete() < options.Backup.Keep))
        {
            _times.NoteOutdated(lastPageAt);
        }
    }

    private async Task BackUpIfDueAsync(SeriesLock held, CancellationToken stopping)
    {
        var now = time.GetUtcNow();
        if (!_times.IsDue(now))
        {
            status.Failure = null;
            return;
        }

        if (_times.IsPaused(now))
        {
            return;
        }

        var result = await AddAsync(held, now, stopping);
        if (result.Gaps is { } gaps)
        {
            NotePartial(result.Path, gaps);
        }
        else
        {
            await NoteCompleteAsync(result, now, stopping);
        }

        Series.Rotate(options.Backup.Keep);
    }

    private async Task<BackupResult> AddAsync(SeriesLock held, DateTimeOffset now, CancellationToken stopping)
    {
        try
        {
            var maker = new BackupMaker(cluster, time) { Cluster = ClusterFingerprint.Of(options) };
            return await Series.AddAsync(held, maker, now, stopping);
        }
        catch
        {
            _times.NoteFailure(time.GetUtcNow());
            throw;
        }
    }

    private async Task NoteCompleteAsync(BackupResult result, DateTimeOffset begunAt, CancellationToken stopping)
    {
        _times.NoteSuccess(begunAt);
        status.NoteLast(begunAt);
        status.Failure = null;
        LogComplete(result.Path, result.JobCount, result.ScheduleCount, result.RouteCount);
        if (await cluster.RecordBackupAsync().WaitAsync(stopping) is { } refusal)
        {
            LogNotRecorded(refusal.Message);
        }
    }

    private void NotePartial(string file, BackupGaps gaps)
    {
        _times.NoteFailure(time.GetUtcNow());
        status.Failure = new BackupFailure($"the last backup is partial: it lacks {gaps}", IsPartial: true);
        LogPartial(file, gaps);
    }

    private void NoteFailure(Exception error)
    {
        // The health endpoint is unauthenticated, so it does not show the path.
        var reason = error.Message.Replace(Folder, "{Backup:Directory}", StringComparison.Ordinal);
        reason = reason[..Math.Min(reason.Length, ReasonLengthMax)].TrimEnd('.');
        var failure = new BackupFailure($"the last backup has failed: {reason}", IsPartial: false);
        if (failure != status.Failure)
        {
            var isExpected = error is IOException or UnauthorizedAccessException or InvalidDataException;
            LogFailed(isExpected ? null : error, Folder, error.Message);
        }

        status.Failure = failure;
    }
}
