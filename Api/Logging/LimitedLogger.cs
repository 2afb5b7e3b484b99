using System.Collections.Concurrent;

namespace TimeMachine.Api.Logging;

/// <summary>Gives each event of one category its own <see cref="LineLimit"/>.</summary>
internal sealed partial class LimitedLogger(ILogger inner, TimeProvider clock) : ILogger
{
    private const int BurstMax = 5;
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    // The keys come from code, never from a request, so their number is bounded.
    private readonly ConcurrentDictionary<(int EventId, LogLevel Level), LineLimit> _limits = new();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        // An operator who enables debug lines wants all lines.
        if (inner.IsEnabled(logLevel) && (inner.IsEnabled(LogLevel.Debug) || TryTake(eventId.Id, logLevel)))
        {
            inner.Log(logLevel, eventId, state, exception, formatter);
        }
    }

    private bool TryTake(int eventId, LogLevel level)
    {
        var limit = _limits.GetOrAdd((eventId, level), static (_, time) => new LineLimit(BurstMax, Pause, time), clock);
        var isTaken = limit.TryTake(out var suppressedCount);
        if (isTaken && suppressedCount > 0)
        {
            LogSuppressed(inner, level, suppressedCount, eventId);
        }

        return isTaken;
    }

    [LoggerMessage("{Count} lines of event {Event} were suppressed since the last one.")]
    private static partial void LogSuppressed(ILogger log, LogLevel level, long count, int @event);
}
