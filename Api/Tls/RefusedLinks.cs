using System.Net;
using Microsoft.AspNetCore.Connections;

namespace TimeMachine.Api.Tls;

/// <summary>Logs refused connections: at most one line in 10 s, with the number of suppressed lines.</summary>
public sealed partial class RefusedLinks(ILogger log, TimeProvider clock)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);
    private readonly Lock _gate = new();
    private long? _toldAt;
    private int _untold;

    internal void TellHandshake(ConnectionContext link, string reason)
    {
        if (TakeTurn() is { } untold)
        {
            LogHandshake(PeerOf(link), reason.TrimEnd('.'), untold);
        }
    }

    /// <summary>Logs a connection whose peer was not authenticated. The reason has no full stop.</summary>
    public void TellStranger(ConnectionContext link, string reason)
    {
        ArgumentNullException.ThrowIfNull(link);
        if (TakeTurn() is { } untold)
        {
            LogStranger(PeerOf(link), reason, untold);
        }
    }

    /// <summary>Logs a connection that the peer closed before it sent anything.</summary>
    internal void TellSilence(ConnectionContext link, string hint)
    {
        if (TakeTurn() is { } untold)
        {
            LogSilence(PeerOf(link), hint, untold);
        }
    }

    private static EndPoint? PeerOf(ConnectionContext link) => link.RemoteEndPoint;

    /// <summary>Returns the number of suppressed lines, or null if this line must be suppressed too.</summary>
    private int? TakeTurn()
    {
        lock (_gate)
        {
            if (_toldAt is { } at && clock.GetElapsedTime(at) < Pause)
            {
                _untold++;
                return null;
            }

            var untold = _untold;
            _toldAt = clock.GetTimestamp();
            _untold = 0;
            return untold;
        }
    }
}
