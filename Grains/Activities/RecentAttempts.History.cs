using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Activities;

/// <content>Reads the histories, and copies them to and from their file.</content>
internal sealed partial class RecentAttempts
{
    /// <summary>Whether anything has changed since the last <see cref="Copy"/>.</summary>
    public bool HasNews { get; private set; }

    /// <summary>Adds an event to the history of a route.</summary>
    public void Note(RouteKey route, RouteEventKind kind, CommandNumber version = default)
    {
        lock (_gate)
        {
            HasNews = true;
            RemoveIdle(AttemptHour.MinuteOf(NowMs));
            var week = _weeks.FindOrAdd(route.Database, route.Id);
            week.Remember(new RouteEvent(NowMs, kind, version.Value));
            _weeks.Recount(week);
            FitIntoLimit();
        }
    }

    /// <summary>Forgets ids, messages and the names of deleted routes once they have an age, also on an idle node.
    /// </summary>
    public void Expire(long ageMs, RouteTable routes)
    {
        var nowMs = NowMs;
        lock (_gate)
        {
            HasNews |= _weeks.Expire(nowMs, Math.Min(ageMs, AttemptWeek.Hours * TimeSpan.MillisecondsPerHour), routes);
            RemoveRecords(static _ => false);
            _expiries.RemoveIdle(AttemptHour.MinuteOf(nowMs));
            RemoveIdle(AttemptHour.MinuteOf(nowMs));
        }
    }

    public NodeHistory Read(HistoryQuery query)
    {
        lock (_gate)
        {
            var history = _weeks.Find(query.Database, query.Route)?.Read(query) ?? new NodeHistory();
            return history with { HasLosses = HasLossesFrom(query.Database, query.FirstStep * query.StepMinutes) };
        }
    }

    public StoredHistory Copy()
    {
        StoredHistory copy;
        AttemptWeek[] weeks;
        lock (_gate)
        {
            HasNews = false;
            weeks = [.. _weeks.All];
            copy = new StoredHistory { DepartedMinute = _departedMinute, RefusedMinute = _weeks.RefusedMinute };
        }

        foreach (var week in weeks)
        {
            // The lock is released after each history, so that attempts do not wait for thousands of them.
            lock (_gate)
            {
                copy.Weeks.Add(WireWriter.Encode(week, AttemptWeek.Write));
            }
        }

        return copy;
    }

    /// <summary>Continues the histories of an earlier process. Call it before the first attempt.</summary>
    public void Restore(StoredHistory stored)
    {
        lock (_gate)
        {
            _departedMinute = stored.DepartedMinute;
            _weeks.RefusedMinute = stored.RefusedMinute;
            foreach (var week in stored.Weeks.Select(static bytes => AttemptWeek.Read(WireReader.Read(bytes))))
            {
                // A hold ends with its process.
                if (week.IsHeld)
                {
                    week.Remember(new RouteEvent(NowMs, RouteEventKind.Released, Version: 0));
                }

                _weeks.Put(week);
                FitIntoLimit();
            }

            foreach (var week in _weeks.All.Where(week => !week.Hour.IsIdle(AttemptHour.MinuteOf(NowMs))).ToList())
            {
                if (FindOrAdd(week.Database) is { } database && week.Route is { } id)
                {
                    Add(RouteKey.Of(week.Database, id), database);
                }
            }
        }
    }
}
