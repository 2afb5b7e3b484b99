using Microsoft.Extensions.Logging;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Logs each step of the machine's clock. If all clocks step together, no comparison between nodes shows it.
/// </summary>
internal sealed partial class ClockStepLog(TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan StepMin = TimeSpan.FromSeconds(5);
    private DateTimeOffset _wall = time.GetUtcNow();
    private long _timestamp = time.GetTimestamp();

    public void Look()
    {
        var wall = time.GetUtcNow();
        var timestamp = time.GetTimestamp();
        var expected = _wall + time.GetElapsedTime(_timestamp, timestamp);
        if ((wall - expected).Duration() > StepMin)
        {
            LogStep(expected, wall);
        }

        _wall = wall;
        _timestamp = timestamp;
    }

    [LoggerMessage(LogLevel.Warning, "The machine's clock has stepped from {Before:u} to {After:u}. Jobs follow the "
        + "clocks of most nodes. If the new time is wrong, correct it, and check the time synchronization. No restart "
        + "is needed. See docs/clocks.md.")]
    private partial void LogStep(DateTimeOffset before, DateTimeOffset after);
}
