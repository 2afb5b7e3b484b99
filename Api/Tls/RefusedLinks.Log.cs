using System.Net;

namespace TimeMachine.Api.Tls;

public sealed partial class RefusedLinks
{
    [LoggerMessage(Level = LogLevel.Warning, Message =
        "TLS with {Peer} failed: {Reason}. Connections refused before, without a line: {Untold}")]
    private partial void LogHandshake(EndPoint? peer, string reason, long untold);

    [LoggerMessage(Level = LogLevel.Warning, Message =
        "{Peer} ended the connection without a word. {Hint} Connections refused before, without a line: {Untold}")]
    private partial void LogSilence(EndPoint? peer, string hint, long untold);

    [LoggerMessage(Level = LogLevel.Warning, Message =
        "The connection with {Peer} was refused: {Reason}. Connections refused before, without a line: {Untold}")]
    private partial void LogStranger(EndPoint? peer, string reason, long untold);
}
