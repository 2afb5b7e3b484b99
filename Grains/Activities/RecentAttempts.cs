using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Activities;

/// <summary>The attempts that this node has made in the last week, by database and route. Thread-safe.</summary>
/// <param name="time">The clock.</param>
/// <param name="recordsMax">The limit for the routes and databases with attempts in the last hour, and again for the
/// idle ones.</param>
/// <remarks>A record is kept until it has been idle for an hour, so no database can push out another one's. A database
/// uses at most as many records as are still free, and half as many for routes that have not failed. The attempts of
/// its other routes count only in its totals. If the histories outgrow their memory, some are dropped, and their
/// databases report losses.</remarks>
internal sealed partial class RecentAttempts(TimeProvider time, int recordsMax = 10_000)
{
    /// <summary>The memory of a record with a few attempts.</summary>
    private const int NewRecordBytes = 2_048;

    /// <summary>Writing the file copies the histories, in a form that takes at most as much memory again.</summary>
    private const int CopyCount = 2;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, DatabaseRecord> _databases = [];
    private readonly Dictionary<RouteKey, RouteRecord> _routes = [];
    private readonly WeekTable _weeks = new(recordsMax);
    private readonly RecentExpiries _expiries = new();
    private int _sweptMinute;

    /// <summary>The last minute in which a crash or the loss of a disk was noticed; 0 for none.</summary>
    private int _departedMinute;

    /// <summary>The memory of the histories, with the room for writing them to their file.</summary>
    public long Bytes => CopyCount * (_weeks.Bytes + _expiries.Bytes);

    public long BytesMax { get; private set; } = long.MaxValue;

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    private int RecordsMax => (int)Math.Min(recordsMax, BytesMax / CopyCount / NewRecordBytes);

    private int FreeCount => RecordsMax - _databases.Count - _routes.Count;

    /// <summary>Sets the limit of <see cref="Bytes"/>.</summary>
    public void Limit(long bytesMax)
    {
        lock (_gate)
        {
            BytesMax = bytesMax;
            FitIntoLimit();
        }
    }

    /// <summary>Counts an attempt that has ended. Its lateness is null if it had no connection.</summary>
    public void Add(RouteKey route, JobKey job, in AttemptResult result, long? latenessMs)
    {
        // The recipient had closed an idle connection. The job is sent again at once, on a new one.
        if (result.Verdict == AttemptVerdict.NotSent)
        {
            return;
        }

        var nowMs = NowMs;
        var minute = AttemptHour.MinuteOf(nowMs);
        var attempt = CountedAttempt.Of(result, latenessMs);
        lock (_gate)
        {
            HasNews = true;
            RemoveIdle(minute);
            var record = _routes.GetValueOrDefault(route);
            if ((record?.Database ?? FindOrAdd(route.Database)) is not { } database)
            {
                _weeks.NoteLoss(route.Database, minute);
                return;
            }

            database.Week.Count(minute, attempt);
            record ??= TryAdd(route, database, attempt.HasSucceeded);
            record?.Week.Count(minute, attempt);
            record?.Week.Remember(nowMs, job, result);
            if (record is null)
            {
                database.Week.LossMinute = minute;
            }
            else
            {
                _weeks.Recount(record.Week);
            }

            _weeks.Recount(database.Week);
            FitIntoLimit();
        }
    }

    /// <summary>Counts a job that has expired.</summary>
    public void AddExpiry(JobKey job)
    {
        lock (_gate)
        {
            _expiries.Add(job.Database, AttemptHour.MinuteOf(NowMs), RecordsMax);
        }
    }

    /// <summary>Notes that a process or a disk is gone, with attempts that only it remembered.</summary>
    public void NoteDeparture()
    {
        lock (_gate)
        {
            _departedMinute = AttemptHour.MinuteOf(NowMs);
            HasNews = true;
        }
    }

    /// <summary>Returns a database's attempts in the hour that ends with a minute since 1970.</summary>
    public NodeActivity Read(string database, int lastMinute)
    {
        NodeActivity activity;
        RouteRecord[] routes;
        lock (_gate)
        {
            var record = _databases.GetValueOrDefault(database);
            var hasLosses = HasLossesFrom(database, lastMinute - AttemptHour.Minutes + 1);
            var totals = record is null ? new NodeActivity() : TotalsOf(record.Hour, lastMinute);
            activity = totals with { HasLosses = hasLosses, ExpiredCount = _expiries.CountOf(database, lastMinute) };
            routes = [.. record?.Routes ?? []];
        }

        foreach (var route in routes)
        {
            // The lock is released after each route, so that attempts do not wait for thousands of them.
            lock (_gate)
            {
                activity.Routes[route.Key.Id] = SumOf(route, lastMinute);
            }
        }

        return activity;
    }

    private static NodeActivity TotalsOf(AttemptHour hour, int lastMinute)
    {
        var activity = new NodeActivity { Lateness = hour.Sum(lastMinute).Lateness };
        foreach (var step in hour.Series.Read(lastMinute, AttemptHour.Minutes))
        {
            var index = step.Number - (lastMinute - AttemptHour.Minutes + 1);
            activity.SucceededCounts[index] = step.Succeeded;
            activity.FailedCounts[index] = step.Failed;
        }

        return activity;
    }

    private static AttemptSum SumOf(RouteRecord route, int lastMinute)
    {
        var sum = route.Hour.Sum(lastMinute);
        if (sum.FailedCount > 0 && route.Week.LastFailure is var (atMs, status, error, message, collection, id))
        {
            sum.LastError = new FailedAttempt(atMs, status, error!, collection, id) { Message = message };
        }

        return sum;
    }

    private bool HasLossesFrom(string database, int firstMinute) =>
        Math.Max(_departedMinute, _weeks.LossMinuteOf(database)) >= Math.Max(1, firstMinute);

    private DatabaseRecord? FindOrAdd(string database)
    {
        if (!_databases.TryGetValue(database, out var record) && FreeCount > 0)
        {
            _databases.Add(database, record = new DatabaseRecord(_weeks.FindOrAdd(database, route: null)));
        }

        return record;
    }

    private RouteRecord? TryAdd(RouteKey route, DatabaseRecord database, bool hasSucceeded)
    {
        if (database.Routes.Count * (hasSucceeded ? 2 : 1) >= FreeCount)
        {
            return null;
        }

        return Add(route, database);
    }

    private RouteRecord Add(RouteKey route, DatabaseRecord database)
    {
        var record = new RouteRecord(route, database, _weeks.FindOrAdd(route.Database, route.Id));
        _routes.Add(route, record);
        database.Routes.Add(record);
        return record;
    }

    private void RemoveIdle(int minute)
    {
        if (minute == _sweptMinute)
        {
            return;
        }

        _sweptMinute = minute;
        _weeks.Trim(minute);
        RemoveRecords(week => week.Hour.IsIdle(minute));
    }

    /// <summary>Frees an eighth more than necessary, because that sorts all histories.</summary>
    private void FitIntoLimit()
    {
        if (Bytes <= BytesMax)
        {
            return;
        }

        HasNews = true;
        _weeks.Shrink((BytesMax / CopyCount / 8 * 7) - _expiries.Bytes, AttemptHour.MinuteOf(NowMs));
        RemoveRecords(static _ => false);
    }

    /// <summary>Removes the records that match, and those whose histories are gone.</summary>
    private void RemoveRecords(Predicate<AttemptWeek> match)
    {
        foreach (var (name, database) in _databases)
        {
            var isGone = !_weeks.Contains(database.Week);
            database.Routes.RemoveAll(route =>
                (isGone || match(route.Week) || !_weeks.Contains(route.Week)) && _routes.Remove(route.Key));
            if (database.Routes.Count == 0 && (isGone || match(database.Week)))
            {
                _databases.Remove(name);
            }
        }
    }

    private sealed record DatabaseRecord(AttemptWeek Week)
    {
        public AttemptHour Hour => Week.Hour;

        public List<RouteRecord> Routes { get; } = [];
    }

    private sealed record RouteRecord(RouteKey Key, DatabaseRecord Database, AttemptWeek Week)
    {
        public AttemptHour Hour => Week.Hour;
    }
}
