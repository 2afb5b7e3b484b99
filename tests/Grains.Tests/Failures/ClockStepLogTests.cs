using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Lifecycle;

namespace TimeMachine.Grains.Tests.Failures;

public sealed class ClockStepLogTests : TimeProvider, ILogger
{
    private readonly List<string> _lines = [];
    private DateTimeOffset _wall = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private long _timestamp;

    [Theory]
    [InlineData(5, "2030-01-06")]
    [InlineData(-5, "2029-12-27")]
    public void A_step_is_logged_once_with_both_times(int days, string after)
    {
        var log = new ClockStepLog(this, this);

        _wall += TimeSpan.FromDays(days);
        log.Look();
        log.Look();

        var expected = $"stepped from 2030-01-01 00:00:00Z to {after} 00:00:00Z";
        Assert.Contains(expected, Assert.Single(_lines), StringComparison.Ordinal);
    }

    [Fact]
    public void A_pause_of_the_process_is_no_step()
    {
        var log = new ClockStepLog(this, this);

        _wall += TimeSpan.FromSeconds(61);
        _timestamp += 60 * TimestampFrequency;
        log.Look();

        Assert.Empty(_lines);
    }

    public override DateTimeOffset GetUtcNow() => _wall;

    public override long GetTimestamp() => _timestamp;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter) => _lines.Add(formatter(state, exception));
}
