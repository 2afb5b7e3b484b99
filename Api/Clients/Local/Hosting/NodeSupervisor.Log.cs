using Microsoft.Extensions.Logging;

namespace TimeMachine.Local;

internal sealed partial class NodeSupervisor
{
    [LoggerMessage(LogLevel.Information, "The local node creates a new, empty store in {Directory}.")]
    private partial void LogNewStore(string directory);

    [LoggerMessage(
        LogLevel.Information,
        "The local node runs in {Directory}. Its console is at {Url}/console: sign in with the content of {KeyFile}")]
    private partial void LogRunning(string directory, string url, string keyFile);

    [LoggerMessage(
        LogLevel.Information,
        "Another instance runs the local node in {Directory}, and this one shares it. Its console is at "
        + "{Url}/console: sign in with the content of {KeyFile}")]
    private partial void LogShared(string directory, string url, string keyFile);

    [LoggerMessage(LogLevel.Debug, "The local node has got a signal, but runs until the application has stopped.")]
    private partial void LogSignalIgnored();

    [LoggerMessage(
        LogLevel.Warning, "tm has reserved {Directory}. The local node stops, and starts again when tm has ended.")]
    private partial void LogReserved(string directory);

    [LoggerMessage(
        LogLevel.Warning,
        "The file 'lock', 'address' or 'key' in {Directory} was changed or deleted. The local node starts again.")]
    private partial void LogFilesLost(string directory);

    [LoggerMessage(LogLevel.Warning, "{Warning}")]
    private partial void LogWarning(string warning);

    [LoggerMessage(LogLevel.Error, "{Failure}")]
    private partial void LogFailed(string failure);

    [LoggerMessage(LogLevel.Warning, "tm and other instances may not find the local node: {Reason}")]
    private partial void LogAddressUnwritten(string reason);

    [LoggerMessage(
        LogLevel.Warning,
        "The local node cannot watch this process, so its jobs wait for their leases after a kill: {Reason}")]
    private partial void LogProcessFileUnused(string reason);

    [LoggerMessage("Local node: {Text}{Details}")]
    private partial void LogLine(LogLevel level, string text, string details);
}
