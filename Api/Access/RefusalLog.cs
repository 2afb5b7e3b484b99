using System.Net;

namespace TimeMachine.Api.Access;

/// <summary>Logs refused requests. At most one line per reason in ten seconds, so clients cannot fill the log.
/// </summary>
internal sealed partial class RefusalLog(TimeProvider clock, ILogger<RefusalLog> log)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);
    private readonly Lock _lock = new();
    private readonly Dictionary<AccessOutcome, (long LoggedAt, int Unlogged)> _reasons = [];

    public void Note(AccessOutcome reason, string operation, string? key, IPAddress address)
    {
        int unlogged;
        lock (_lock)
        {
            var isLogged = _reasons.TryGetValue(reason, out var last);
            if (isLogged && clock.GetElapsedTime(last.LoggedAt) < Pause)
            {
                _reasons[reason] = last with { Unlogged = last.Unlogged + 1 };
                return;
            }

            unlogged = last.Unlogged;
            _reasons[reason] = (clock.GetTimestamp(), 0);
        }

        LogRefused(operation, address, reason, key ?? "-", unlogged);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Refused {Operation} from {Address}: {Reason}, key {Key}. {Unlogged} more since the last such line.")]
    private partial void LogRefused(
        string operation, IPAddress address, AccessOutcome reason, string key, int unlogged);
}
