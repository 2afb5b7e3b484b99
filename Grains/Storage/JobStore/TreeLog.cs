using ZoneTree.Logger;

namespace TimeMachine.Storage.JobStore;

/// <summary>Keeps ZoneTree's first error until it is read, and ignores its other messages.</summary>
internal sealed class TreeLog : ILogger
{
    private Exception? _error;

    public LogLevel LogLevel { get; set; } = LogLevel.Error;

    public Exception? TakeError() => Interlocked.Exchange(ref _error, null);

    public void LogError(Exception log) => Interlocked.CompareExchange(ref _error, log, null);

    public void LogWarning(object log)
    {
        // A warning reports a problem that ZoneTree has solved.
    }

    public void LogInfo(object log)
    {
        // ZoneTree reports merge statistics here. Our metrics count merges where they are started.
    }

    public void LogTrace(object log)
    {
        // See LogInfo.
    }
}
