using Microsoft.Extensions.Logging;

namespace TimeMachine.Orleans;

/// <summary>Logs the ticks that grains do not get. Thousands of reminders can have the same trouble, so each kind of
/// warning is written at most every 30 s. Thread-safe.</summary>
internal sealed partial class ReminderWarnings(ReminderStore store, ILogger<ReminderWarnings> log)
{
    private readonly RepeatedFailure _skips = new(store.Time);
    private readonly RepeatedFailure _expiries = new(store.Time);
    private readonly RepeatedFailure _conversions = new(store.Time);
    private long _skippedCount;

    public void NoteSkipped(ReminderMeta meta, long count, string cause)
    {
        var total = Interlocked.Add(ref _skippedCount, count);
        if (_skips.Note(meta.Grain))
        {
            LogSkipped(meta.Name, meta.Grain, count, cause, total);
        }
    }

    public void NoteExpired(ReminderMeta meta)
    {
        if (_expiries.Note(meta.Grain))
        {
            LogExpired(meta.Name, meta.Grain);
        }
    }

    public void NoteUnconverted(ReminderMeta meta, TimeMachineException error)
    {
        if (_conversions.Note(meta.Grain))
        {
            LogUnconverted(meta.Name, meta.Grain, error);
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The reminder '{Name}' of {Grain} skips {Count} of its ticks, because {Cause}. "
        + "This silo has seen {Total} skipped ticks in all.")]
    private partial void LogSkipped(string name, string grain, long count, string cause, long total);

    [LoggerMessage(
        LogLevel.Warning,
        "A tick of the reminder '{Name}' of {Grain} has expired, because it did not succeed within its period.")]
    private partial void LogExpired(string name, string grain);

    [LoggerMessage(
        LogLevel.Warning,
        "The ticks of the reminder '{Name}' of {Grain} can still expire. Its next tick tries again to change that.")]
    private partial void LogUnconverted(string name, string grain, Exception error);
}
