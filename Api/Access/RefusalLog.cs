using System.Net;
using TimeMachine.Api.Logging;

namespace TimeMachine.Api.Access;

/// <summary>Logs refused requests. At most one line per reason in ten seconds, so clients cannot fill the log.
/// </summary>
internal sealed partial class RefusalLog(TimeProvider clock, ILogger<RefusalLog> log)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);
    private readonly Dictionary<AccessOutcome, LineLimit> _limits =
        Enum.GetValues<AccessOutcome>().ToDictionary(reason => reason, _ => new LineLimit(burstMax: 1, Pause, clock));

    public void Note(AccessOutcome reason, string operation, string? key, IPAddress address)
    {
        if (_limits[reason].TryTake(out var unlogged))
        {
            LogRefused(operation, address, reason, key ?? "-", unlogged);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Refused {Operation} from {Address}: {Reason}, key {Key}. {Unlogged} more since the last such line.")]
    private partial void LogRefused(
        string operation, IPAddress address, AccessOutcome reason, string key, long unlogged);
}
