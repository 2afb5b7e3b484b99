using System.Collections.Concurrent;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Grains.Advice;

/// <summary>What responses say about a cron expression.</summary>
/// <remarks>Finding the readings parses an expression once for each dialect. Many schedules share an expression, so
/// the notes are cached.</remarks>
/// <param name="Description">Its times in English.</param>
/// <param name="Readings">See <see cref="CronReadings.Of"/>.</param>
internal sealed record CronNotes(string Description, string? Readings)
{
    /// <summary>A full cache is emptied.</summary>
    public const int CachedMax = 256;

    private static readonly ConcurrentDictionary<(string Text, CronDialect Dialect), CronNotes> Cache = new();

    /// <summary>Returns null if the timetable has no valid expression.</summary>
    public static CronNotes? Of(Timetable timetable)
    {
        var key = (timetable.Cron, timetable.Dialect);
        if (Cache.TryGetValue(key, out var notes) || timetable.ParseCron() is not { } cron)
        {
            return notes;
        }

        if (Cache.Count >= CachedMax)
        {
            Cache.Clear();
        }

        return Cache[key] = new CronNotes(CronDescription.Of(cron), CronReadings.Of(timetable));
    }
}
