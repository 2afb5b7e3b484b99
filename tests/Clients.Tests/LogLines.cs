using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Clients.Tests;

/// <summary>The warnings and errors that the packages log in an application.</summary>
internal sealed class LogLines : ConcurrentQueue<string>, ILoggerProvider, ILogger
{
    public LogLevel LevelMin { get; init; } = LogLevel.Warning;

    public void AddTo(TimeMachineBuilder builder) => builder.Services.AddSingleton<ILoggerProvider>(this);

    public ILogger CreateLogger(string categoryName) => categoryName.StartsWith("TimeMachine", StringComparison.Ordinal)
        ? this
        : Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LevelMin;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
        {
            Enqueue($"{formatter(state, exception)} {exception}".Trim());
        }
    }

    public void Dispose()
    {
    }
}
