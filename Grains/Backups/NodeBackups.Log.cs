using Microsoft.Extensions.Logging;

namespace TimeMachine.Grains.Backups;

internal sealed partial class NodeBackups
{
    [LoggerMessage(
        LogLevel.Information,
        "The backup '{Path}' is complete and verified. It has {JobCount} jobs, {ScheduleCount} schedules and "
        + "{RouteCount} routes.")]
    private partial void LogComplete(string path, long jobCount, long scheduleCount, long routeCount);

    [LoggerMessage(
        LogLevel.Error,
        "The backup '{Path}' is partial. It lacks {Gaps}. All complete backups are kept, and the node tries again.")]
    private partial void LogPartial(string path, BackupGaps gaps);

    [LoggerMessage(LogLevel.Error, "The backup to '{Directory}' has failed, and the node tries again: {Reason}")]
    private partial void LogFailed(Exception? error, string directory, string reason);

    [LoggerMessage(
        LogLevel.Warning,
        "A repair or a recovery may have lost jobs. '{Path}' is the last complete backup from before it, so it is "
        + "kept until you delete '{Mark}'. See docs/backup.md.")]
    private partial void LogKept(string path, string mark);

    [LoggerMessage(LogLevel.Information, "The metrics of other nodes will not show this backup: {Reason}")]
    private partial void LogNotRecorded(string reason);

    [LoggerMessage(LogLevel.Debug, "The old backup '{Name}' was deleted.")]
    private partial void LogDeleted(string name);
}
