using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

internal static partial class WorkerLog
{
    [LoggerMessage(LogLevel.Warning, "Worker of the route {Route}: {Text}")]
    public static partial void WorkerFailed(this ILogger log, Exception? error, string route, string text);
}
