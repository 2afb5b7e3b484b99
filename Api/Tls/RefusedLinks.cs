using System.Net;
using Microsoft.AspNetCore.Connections;
using TimeMachine.Api.Logging;

namespace TimeMachine.Api.Tls;

/// <summary>Logs refused connections: at most one line in 10 s, with the number of suppressed lines.</summary>
public sealed partial class RefusedLinks(ILogger log, TimeProvider clock)
{
    private readonly LineLimit _limit = new(burstMax: 1, TimeSpan.FromSeconds(10), clock);

    internal void TellHandshake(ConnectionContext link, string reason)
    {
        if (_limit.TryTake(out var untold))
        {
            LogHandshake(PeerOf(link), reason.TrimEnd('.'), untold);
        }
    }

    /// <summary>Logs a connection whose peer was not authenticated. The reason has no full stop.</summary>
    public void TellStranger(ConnectionContext link, string reason)
    {
        ArgumentNullException.ThrowIfNull(link);
        if (_limit.TryTake(out var untold))
        {
            LogStranger(PeerOf(link), reason, untold);
        }
    }

    /// <summary>Logs a connection that the peer closed before it sent anything.</summary>
    internal void TellSilence(ConnectionContext link, string hint)
    {
        if (_limit.TryTake(out var untold))
        {
            LogSilence(PeerOf(link), hint, untold);
        }
    }

    private static EndPoint? PeerOf(ConnectionContext link) => link.RemoteEndPoint;
}
