using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Activities;

/// <summary>All histories of a node. It limits those that have had no attempt for an hour, and
/// <see cref="RecentAttempts"/> limits the others. Not thread-safe.</summary>
internal sealed class WeekTable(int idleMax)
{
    private const int WeekMinutes = AttemptWeek.Hours * AttemptHour.Minutes;

    private readonly Dictionary<(string Database, string? Route), AttemptWeek> _weeks = [];

    /// <summary>The last minute whose attempts may be missing for a database without a history; 0 for none.</summary>
    public int RefusedMinute { get; set; }

    public IEnumerable<AttemptWeek> All => _weeks.Values;

    public AttemptWeek? Find(string database, string? route) => _weeks.GetValueOrDefault((database, route));

    public AttemptWeek FindOrAdd(string database, string? route) =>
        Find(database, route) ?? Put(new() { Database = database, Route = route, LossMinute = RefusedMinute });

    public AttemptWeek Put(AttemptWeek week) => _weeks[(week.Database, week.Route)] = week;

    /// <summary>Returns the last minute whose attempts may be missing for a database; 0 for none.</summary>
    public int LossMinuteOf(string database) => Find(database, route: null)?.LossMinute ?? RefusedMinute;

    /// <summary>Forgets histories that ended a week ago, and idle ones beyond the limit. Databases keep equally many,
    /// so one with many routes cannot push out the others.</summary>
    public void Trim(int minute)
    {
        var idle = _weeks.Values.Where(week => week.Hour.IsIdle(minute)).ToList();
        idle.RemoveAll(week => minute - week.LastMinute >= WeekMinutes && _weeks.Remove((week.Database, week.Route)));
        if (idle.Count <= idleMax)
        {
            return;
        }

        var ranked = idle.OrderByDescending(static week => (week.Route is null, week.LastMinute))
            .GroupBy(static week => week.Database).SelectMany(static weeks => weeks.Index());
        foreach (var (_, week) in ranked.OrderBy(static one => one.Index).Skip(idleMax))
        {
            _weeks.Remove((week.Database, week.Route));
            NoteLoss(week.Database, week.Hour.LastMinute);
        }
    }

    /// <summary>Forgets the old attempts, and the idle histories of routes and databases that no longer exist.
    /// </summary>
    /// <returns>Whether anything was forgotten.</returns>
    public bool Expire(long nowMs, long ageMs, RouteTable routes)
    {
        var hasChanged = false;
        foreach (var (key, week) in _weeks)
        {
            var idleMs = Math.Abs(nowMs - (week.LastMinute * TimeSpan.MillisecondsPerMinute));
            hasChanged |= idleMs >= ageMs && IsDeleted(week, routes)
                ? _weeks.Remove(key)
                : week.ForgetAttempts(nowMs, ageMs);
        }

        return hasChanged;
    }

    /// <summary>Notes that a database's attempts up to a minute may be missing.</summary>
    public void NoteLoss(string database, int minute)
    {
        if (Find(database, route: null) is { } totals)
        {
            totals.LossMinute = Math.Max(totals.LossMinute, minute);
        }
        else
        {
            RefusedMinute = Math.Max(RefusedMinute, minute);
        }
    }

    /// <summary>A table without a revision has not arrived yet, so it proves nothing.</summary>
    private static bool IsDeleted(AttemptWeek week, RouteTable routes)
    {
        var exists = week.Route is { } id
            ? routes.TryGet(RouteKey.Of(week.Database, id), out _)
            : routes.Databases.RoutesOf(week.Database) > 0;
        return !exists && routes.Revision != default;
    }
}
