using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Offline;

namespace TimeMachine.Grains.Backups;

/// <summary>Keeps the series of backups in a node's <see cref="BackupSettings.Directory"/> current.</summary>
internal sealed partial class NodeBackups(
    NodeServiceOptions options, IOwnCluster cluster, BackupStatus status, TimeProvider time, ILogger<NodeBackups> log)
{
    private const int ReasonLengthMax = 300;

    private readonly BackupTimes _times = new(options.Backup.Interval);

    /// <summary>The new backup whose rotation has not succeeded yet.</summary>
    private string? _unrotated;

    private string Folder => field ??= Path.TrimEndingDirectorySeparator(Path.GetFullPath(options.Backup.Directory));

    private BackupDirectory Series => field ??= BackupDirectory.OfNodes(Folder, options.ClusterIdentity + Place);

    /// <summary>A copy of a local node has the same identity, and must not displace the original's backups.</summary>
    private string Place => options.Use == NodeUse.Alone ? BackupFolder.WithoutLinks(options.Node.DataDirectory) : "";

    /// <summary>Makes a backup if one is due. A failure goes to the log and to the health.</summary>
    /// <returns>The time until the next check.</returns>
    public async Task<TimeSpan> CheckAsync(CancellationToken stopping)
    {
        try
        {
            BackupFolder.Ensure(Folder, options.Node.DataDirectory);
            using var held = SeriesLock.TryTake(Series.LockFile);
            var last = ReadLast(held);
            if (held is not null)
            {
                KeepIfJobsWereLost(held, last);
                await BackUpIfDueAsync(held, stopping);
            }
        }
        catch (Exception error) when (error is not OutOfMemoryException && !stopping.IsCancellationRequested)
        {
            NoteFailure(error);
        }

        return _times.UntilNextCheck(time.GetUtcNow());
    }

    private BackupName? ReadLast(SeriesLock? held)
    {
        var last = Series.FindLastComplete();
        _times.Last = last?.Time;
        if (last is not null)
        {
            status.NoteLast(last.Time);
        }
        else if (held is not null && status.LastAt is null)
        {
            status.NoteNone(since: held.WrittenAt);
        }

        return last;
    }

    /// <summary>Later backups are complete too, but they lack the jobs that a repair or a recovery has lost.</summary>
    private void KeepIfJobsWereLost(SeriesLock held, BackupName? last)
    {
        var recoveryCount = cluster.RecoveryCount;
        var wasRecovered = recoveryCount > held.ReadRecoveryCount();
        if (!wasRecovered && !RepairMark.Exists(options.Node.DataDirectory))
        {
            return;
        }

        if (last is not null)
        {
            var file = Series.Keep(last);
            LogKept(file, file + BackupDirectory.KeepSuffix);
        }

        if (wasRecovered)
        {
            held.WriteRecoveryCount(recoveryCount);
        }

        RepairMark.Remove(options.Node.DataDirectory);
        _times.EndPause();
    }

    private async Task BackUpIfDueAsync(SeriesLock held, CancellationToken stopping)
    {
        var now = time.GetUtcNow();
        if (!_times.IsDue(now))
        {
            Rotate();
            status.Failure = null;
            return;
        }

        if (_times.IsPaused(now))
        {
            return;
        }

        var previous = Series.FindLastComplete();
        var result = await AddAsync(now, stopping);
        if (result.Gaps is { } gaps)
        {
            NotePartial(result.Path, gaps);
        }
        else
        {
            await NoteCompleteAsync(result, now, stopping);
        }

        // If a recovery ran meanwhile, the new backup may already lack its jobs.
        KeepIfJobsWereLost(held, previous);
        _unrotated = result.Path;
        Rotate();
    }

    private async Task<BackupResult> AddAsync(DateTimeOffset now, CancellationToken stopping)
    {
        try
        {
            var file = Series.FileFor(now);
            Series.DeleteDrafts(file).ForEach(LogDeleted);
            return await Series.AddAsync(new BackupMaker(cluster, time), file, stopping);
        }
        catch
        {
            _times.NoteFailure(time.GetUtcNow());
            throw;
        }
    }

    private void Rotate()
    {
        // If another program has removed the new file, the older ones must stay.
        if (File.Exists(_unrotated))
        {
            Series.Rotate(_unrotated, options.Backup.Keep).ForEach(LogDeleted);
        }

        _unrotated = null;
    }

    private async Task NoteCompleteAsync(BackupResult result, DateTimeOffset begunAt, CancellationToken stopping)
    {
        _times.Last = begunAt;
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
