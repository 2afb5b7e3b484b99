using Microsoft.Extensions.Logging;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Delivery;

public sealed partial class WebhookSender
{
    [LoggerMessage(Level = LogLevel.Error, Message = "An exception in the sender ended an attempt of {Route}.")]
    private partial void LogFault(RouteKey route, Exception error);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Webhooks wait for file descriptors. Raise the node's limit.")]
    private partial void LogNoDescriptor();
}
