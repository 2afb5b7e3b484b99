using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Activities;

/// <summary>The attempts that this node has made in the last hour, by database and route. Thread-safe.</summary>
/// <param name="time">The clock.</param>
/// <param name="recordsMax">The limit for routes and databases together. A record takes about 2 KiB.</param>
/// <remarks>A record is kept until it has been idle for an hour, so no database can push out another one's. A database
/// uses at most as many records as are still free, and half as many for routes that have not failed. The attempts of
/// its other routes count only in its totals.</remarks>
internal sealed class RecentAttempts(TimeProvider time, int recordsMax = 10_000)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, DatabaseRecord> _databases = [];
    private readonly Dictionary<RouteKey, RouteRecord> _routes = [];
    private int _sweptMinute;

    /// <summary>The last minute in which a process left the cluster; 0 for none.</summary>
    private int _departedMinute;

    /// <summary>The last minute in which a database got no record; 0 for none.</summary>
    private int _refusedMinute;

    private int FreeCount => recordsMax - _databases.Count - _routes.Count;

    /// <summary>Counts an attempt that has ended. Its lateness is null if it had no connection.</summary>
    public void Add(RouteKey route, JobKey job, in AttemptResult result, long? latenessMs)
    {
        // The recipient had closed an idle connection. The job is sent again at once, on a new one.
        if (result.Verdict == AttemptVerdict.NotSent)
        {
            return;
        }

        var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        var (minute, hasSucceeded) = (AttemptHour.MinuteOf(nowMs), result.Verdict == AttemptVerdict.Done);
        lock (_gate)
        {
            RemoveIdle(minute);
            var record = _routes.GetValueOrDefault(route);
            if ((record?.Database ?? FindOrAdd(route.Database)) is not { } database)
            {
                _refusedMinute = minute;
                return;
            }

            database.Hour.Add(minute, hasSucceeded, latenessMs);
            record ??= TryAdd(route, database, hasSucceeded);
            record?.Hour.Add(minute, hasSucceeded, latenessMs);
            database.LossMinute = record is null ? minute : database.LossMinute;
            if (record is not null && !hasSucceeded)
            {
                record.LastError = new Failure(nowMs, result.HttpStatus, result.Error, job);
            }
        }
    }

    /// <summary>Notes that a process has left the cluster with the attempts that it remembered.</summary>
    public void NoteDeparture()
    {
        lock (_gate)
        {
            _departedMinute = AttemptHour.MinuteOf(time.GetUtcNow().ToUnixTimeMilliseconds());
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
            var lossMinute = Math.Max(_departedMinute, record?.LossMinute ?? _refusedMinute);
            var hasLosses = lossMinute > Math.Max(0, lastMinute - AttemptHour.Minutes);
            if (record is null)
            {
                return new NodeActivity { HasLosses = hasLosses };
            }

            (activity, routes) = (TotalsOf(record.Hour, lastMinute) with { HasLosses = hasLosses }, [.. record.Routes]);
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
        for (var i = 0; i < AttemptHour.Minutes; i++)
        {
            (activity.SucceededCounts[i], activity.FailedCounts[i]) =
                hour.CountsAt(lastMinute - AttemptHour.Minutes + 1 + i);
        }

        return activity;
    }

    private static AttemptSum SumOf(RouteRecord route, int lastMinute)
    {
        var sum = route.Hour.Sum(lastMinute);
        if (sum.FailedCount > 0 && route.LastError is var (atMs, status, error, job))
        {
            sum.LastError = new FailedAttempt(atMs, status, AttemptErrorText.Of(error), job.Collection, job.Id);
        }

        return sum;
    }

    private DatabaseRecord? FindOrAdd(string database)
    {
        if (!_databases.TryGetValue(database, out var record) && FreeCount > 0)
        {
            _databases.Add(database, record = new DatabaseRecord { LossMinute = _refusedMinute });
        }

        return record;
    }

    private RouteRecord? TryAdd(RouteKey route, DatabaseRecord database, bool hasSucceeded)
    {
        if (database.Routes.Count * (hasSucceeded ? 2 : 1) >= FreeCount)
        {
            return null;
        }

        var record = new RouteRecord(route, database);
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
        foreach (var (name, database) in _databases)
        {
            database.Routes.RemoveAll(route => route.Hour.IsIdle(minute) && _routes.Remove(route.Key));
            if (database.Routes.Count == 0 && database.Hour.IsIdle(minute))
            {
                _databases.Remove(name);
            }
        }
    }

    private readonly record struct Failure(long AtMs, ushort Status, AttemptError Error, JobKey Job);

    private sealed class DatabaseRecord
    {
        public AttemptHour Hour { get; } = new();

        public List<RouteRecord> Routes { get; } = [];

        /// <summary>The last minute in which an attempt may have found no record; 0 for none.</summary>
        public int LossMinute { get; set; }
    }

    private sealed class RouteRecord(RouteKey key, DatabaseRecord database)
    {
        public RouteKey Key => key;

        public DatabaseRecord Database => database;

        public AttemptHour Hour { get; } = new();

        public Failure LastError { get; set; }
    }
}
