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

    public void Note(AccessOutcome reason, string operation, in KeyMatch match, IPAddress address)
    {
        if (_limits[reason].TryTake(out var unlogged))
        {
            var omission = match.Caller is { HasOmittedGroups: true } ? "The issuer has left out the groups." : null;
            var text = (match.Refusal?.Message ?? omission) is { } cause ? $"{reason} ({cause})" : $"{reason}";
            LogRefused(operation, address, text, match.Caller?.Name ?? "-", unlogged);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Refused {Operation} from {Address}: {Reason}, key {Key}. {Unlogged} more since the last such line.")]
    private partial void LogRefused(string operation, IPAddress address, string reason, string key, long unlogged);
}
