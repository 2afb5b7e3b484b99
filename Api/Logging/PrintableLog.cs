using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace TimeMachine.Api.Logging;

/// <summary>Keeps the names that clients choose from acting on the terminal of somebody who reads the log.</summary>
public static class PrintableLog
{
    /// <summary>Escapes control characters in the text formats of the console. Call it after adding the console.
    /// </summary>
    public static ILoggingBuilder EscapeConsoleText(this ILoggingBuilder logging)
    {
        ArgumentNullException.ThrowIfNull(logging);
        var services = logging.Services;
        for (var i = 0; i < services.Count; i++)
        {
            if (services[i].ServiceType == typeof(ConsoleFormatter) && services[i].ImplementationType is { } type)
            {
                services[i] = ServiceDescriptor.Singleton(
                    provider => Wrap((ConsoleFormatter)ActivatorUtilities.CreateInstance(provider, type)));
            }
        }

        return logging;
    }

    /// <summary>The JSON format escapes these characters itself.</summary>
    private static ConsoleFormatter Wrap(ConsoleFormatter inner) =>
        inner.Name == ConsoleFormatterNames.Json ? inner : new EscapingFormatter(inner);

    private sealed class EscapingFormatter(ConsoleFormatter inner) : ConsoleFormatter(inner.Name), IDisposable
    {
        public override void Write<TState>(
            in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
        {
            var message = PrintableText.Escape(logEntry.Formatter(logEntry.State, logEntry.Exception));
            var exception = logEntry.Exception is { } error ? new EscapedException(error) : null;
            var escaped = new LogEntry<string>(
                logEntry.LogLevel, logEntry.Category, logEntry.EventId, message, exception, static (text, _) => text);
            inner.Write(escaped, scopeProvider, textWriter);
        }

        public void Dispose() => (inner as IDisposable)?.Dispose();
    }

    /// <summary>Formatters print an exception by its <see cref="ToString"/>.</summary>
    private sealed class EscapedException(Exception inner) : Exception
    {
        public override string ToString() => PrintableText.Escape(inner.ToString());
    }
}
