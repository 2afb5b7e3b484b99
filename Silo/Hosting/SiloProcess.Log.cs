namespace TimeMachine.Silo.Hosting;

internal sealed partial class SiloProcess
{
    [LoggerMessage(2, LogLevel.Information, "Node {Node} has stopped with status {Status}")]
    private partial void LogStopped(string node, int status);

    [LoggerMessage(5, LogLevel.Critical, "Node {Node} failed")]
    public static partial void LogFailed(ILogger logger, Exception error, string node);

    [LoggerMessage(6, LogLevel.Information, "Node {Node} was told to stop before it had started")]
    private partial void LogGivenUp(string node);

    [LoggerMessage(7, LogLevel.Error, "{Problems}")]
    private partial void LogBadSettings(string problems);

    [LoggerMessage(10, LogLevel.Information,
        "The settings have no API key, so the node has its own. 'tm node first-key' prints it, in a container "
        + "'docker exec CONTAINER tm node first-key'. Or use its file: {Command}")]
    private partial void LogFirstKey(string command);

    [LoggerMessage(11, LogLevel.Error,
        "The settings have no API key, and none could be written to the data directory: {Reason}")]
    private partial void LogNoFirstKey(string reason);

    [LoggerMessage(13, LogLevel.Warning,
        "The node could not leave the list of members within {Seconds} s. The other nodes or its next start remove it")]
    private partial void LogNotLeft(double seconds);

    [LoggerMessage(14, LogLevel.Error,
        "The node has not stopped within {Seconds} s, and exits without closing the rest")]
    private partial void LogNotStopped(double seconds);

    [LoggerMessage(20, LogLevel.Error, "The node's directories cannot be read. Nothing was changed: {Reason}")]
    private partial void LogUnreadable(string reason);

    [LoggerMessage(21, LogLevel.Critical, "The node was not started: {Reason}")]
    private partial void LogNotStarted(string reason);

    [LoggerMessage(
        LogLevel.Warning,
        "The node needs {ExcessMib} MiB more than its memory limit of {LimitMib} MiB, and may run out of memory. Raise "
            + "the limit, or remove any of Checkpoints:MemoryMib, Api:BodiesMibMax and Node:EventMemoryMib.")]
    private partial void LogMemoryExceeded(long excessMib, long limitMib);
}
