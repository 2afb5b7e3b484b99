using Microsoft.Extensions.Logging;

namespace TimeMachine.EntityFrameworkCore;

internal static partial class OutboxLog
{
    [LoggerMessage(LogLevel.Error, "{Failure} It is tried again.")]
    public static partial void FlushFailed(ILogger logger, string failure, Exception error);

    [LoggerMessage(
        LogLevel.Warning,
        "No relay of this process reads {Table}. Its jobs wait there, unless another process sends them. Call "
        + "AddOutbox for that context. If it has several databases or schemas, name them with AddOutboxTenants.")]
    public static partial void NoRelay(ILogger logger, string table);

    [LoggerMessage(
        LogLevel.Warning,
        "For a minute, no relay has taken the job {Collection}/{JobId} from {Table}. Either no process flushes that "
        + "outbox, or a query filter hides the entry. For a filter by tenant, call AddOutboxTenants.")]
    public static partial void Untaken(ILogger logger, string collection, string jobId, string table);

    [LoggerMessage(
        LogLevel.Warning,
        "The tenant '{Tenant}' is no longer listed, but its outbox has {Count} unsent entries. List it again to send "
        + "them.")]
    public static partial void LeftBehind(ILogger logger, string? tenant, int count);

    [LoggerMessage(
        LogLevel.Warning,
        "The tenant '{Tenant}' is no longer listed, and its last flush has failed. Its outbox may have unsent "
        + "entries. List it again to send them.")]
    public static partial void LastFlushFailed(ILogger logger, string? tenant, Exception error);

    [LoggerMessage(LogLevel.Debug, "A step of the search for stranded entries has failed.")]
    public static partial void CheckFailed(ILogger logger, Exception error);

    [LoggerMessage("The change of the job {Collection}/{JobId} stays in the outbox. {Reason}")]
    public static partial void Kept(ILogger logger, LogLevel level, string collection, string jobId, string reason);

    [LoggerMessage(
        LogLevel.Warning, "A schedule of the job {Collection}/{JobId} is skipped for a later change. {Reason}")]
    public static partial void Dropped(ILogger logger, string collection, string jobId, string reason);

    [LoggerMessage(
        LogLevel.Warning,
        "This scope's changes of jobs, starting with {Collection}/{JobId}, are discarded, because its {Context} "
        + "was not saved. If you save another context, use JobOutboxFactory.For(context).")]
    public static partial void NeverSaved(ILogger logger, string collection, string jobId, string context);

    [LoggerMessage(
        LogLevel.Warning,
        "The job {Collection}/{JobId} is scheduled beside another unsaved job of its collection, which is left from a "
        + "failed try. Both will be saved. If they are the same job, give it an id.")]
    public static partial void MayBeDoubled(ILogger logger, string collection, string jobId);

    [LoggerMessage(
        LogLevel.Warning,
        "The cancel of {Collection}/{JobId} has found no job. That is expected if the outbox had not sent it yet. "
        + "If the job has a lane, pass the lane's key to Cancel.")]
    public static partial void NotFound(ILogger logger, string collection, string jobId);

    [LoggerMessage(LogLevel.Information, "The job {Collection}/{JobId} was cancelled too late: {Outcome}.")]
    public static partial void TooLate(ILogger logger, string collection, string jobId, CancelOutcome outcome);
}
