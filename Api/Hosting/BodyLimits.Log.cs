namespace TimeMachine.Api.Hosting;

internal sealed partial class BodyLimits
{
    [LoggerMessage(Level = LogLevel.Debug, Message = "The limits of the databases cannot be read at the moment.")]
    private partial void LogNotRead(Exception error);
}
