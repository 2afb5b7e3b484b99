using Microsoft.Extensions.DependencyInjection.Extensions;

namespace TimeMachine.Api.Logging;

/// <summary>Keeps peers from filling or garbling the log of a process.</summary>
public static class LogLimits
{
    /// <summary>Limits each event of the libraries and of our network code to five lines at once, then one a minute.
    /// Categories with debug lines enabled are not limited. It also escapes control characters, so call it after
    /// adding the console.</summary>
    public static ILoggingBuilder AddLimits(this ILoggingBuilder logging)
    {
        ArgumentNullException.ThrowIfNull(logging);
        logging.EscapeConsoleText();
        logging.Services.TryAddSingleton<LoggerFactory>();
        logging.Services.Replace(ServiceDescriptor.Singleton<ILoggerFactory>(static services =>
            new LimitedLoggerFactory(
                services.GetRequiredService<LoggerFactory>(),
                services.GetService<TimeProvider>() ?? TimeProvider.System)));
        return logging;
    }
}
