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

    /// <summary>The memory of all histories, as they were last counted.</summary>
    public long Bytes { get; private set; }

    public IEnumerable<AttemptWeek> All => _weeks.Values;

    public AttemptWeek? Find(string database, string? route) => _weeks.GetValueOrDefault((database, route));

    public bool Contains(AttemptWeek week) => Find(week.Database, week.Route) == week;

    public AttemptWeek FindOrAdd(string database, string? route) =>
        Find(database, route) ?? Put(new() { Database = database, Route = route, LossMinute = RefusedMinute });

    public AttemptWeek Put(AttemptWeek week)
    {
        if (Find(week.Database, week.Route) is { } replaced)
        {
            Remove(replaced);
        }

        _weeks.Add((week.Database, week.Route), week);
        Recount(week);
        return week;
    }

    /// <summary>Call it after each change of a history.</summary>
    public void Recount(AttemptWeek week)
    {
        var bytes = week.Bytes;
        Bytes += bytes - week.CountedBytes;
        week.CountedBytes = bytes;
    }

    /// <summary>Returns the last minute whose attempts may be missing for a database; 0 for none.</summary>
    public int LossMinuteOf(string database) => Find(database, route: null)?.LossMinute ?? RefusedMinute;

    /// <summary>Forgets histories that ended a week ago, and idle ones beyond the limit. Databases keep equally many,
    /// so one with many routes cannot push out the others.</summary>
    public void Trim(int minute)
    {
        var idle = _weeks.Values.Where(week => week.Hour.IsIdle(minute)).ToList();
        idle.RemoveAll(week => minute - week.LastMinute >= WeekMinutes && Remove(week));
        if (idle.Count <= idleMax)
        {
            return;
        }

        foreach (var (_, week) in Rank(idle).OrderBy(static one => one.Index).Skip(idleMax))
        {
            Drop(week);
        }
    }

    /// <summary>Drops histories until the others fit into a size: idle ones first, then those of the databases with the
    /// most, and then the shortest. A database's totals stay for as long as any of its routes.</summary>
    public void Shrink(long bytesMax, int minute)
    {
        var order = Rank(_weeks.Values)
            .OrderByDescending(one => (one.Week.Hour.IsIdle(minute), one.Index, -one.Week.CountedBytes));
        foreach (var (_, week) in order.TakeWhile(_ => Bytes > bytesMax))
        {
            Drop(week);
        }
    }

    /// <summary>Forgets the old attempts, and the idle histories of routes and databases that no longer exist.
    /// </summary>
    /// <returns>Whether anything was forgotten.</returns>
    public bool Expire(long nowMs, long ageMs, RouteTable routes)
    {
        var hasChanged = false;
        foreach (var week in _weeks.Values)
        {
            var idleMs = Math.Abs(nowMs - (week.LastMinute * TimeSpan.MillisecondsPerMinute));
            if (idleMs >= ageMs && IsDeleted(week, routes))
            {
                hasChanged |= Remove(week);
            }
            else if (week.ForgetAttempts(nowMs, ageMs))
            {
                hasChanged = true;
                Recount(week);
            }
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

    /// <summary>Numbers the histories of each database: its totals, and then the most recent route.</summary>
    private static IEnumerable<(int Index, AttemptWeek Week)> Rank(IEnumerable<AttemptWeek> weeks) => weeks
        .OrderByDescending(static week => (week.Route is null, week.LastMinute))
        .GroupBy(static week => week.Database).SelectMany(static ofDatabase => ofDatabase.Index());

    private void Drop(AttemptWeek week)
    {
        Remove(week);
        if (week.Route is null)
        {
            RefusedMinute = Math.Max(RefusedMinute, week.LossMinute);
        }

        NoteLoss(week.Database, week.Hour.LastMinute);
    }

    private bool Remove(AttemptWeek week)
    {
        Bytes -= week.CountedBytes;
        return _weeks.Remove((week.Database, week.Route));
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
