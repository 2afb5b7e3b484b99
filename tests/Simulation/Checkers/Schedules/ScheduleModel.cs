using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;
using TimeMachine.Simulation.Clocks;

namespace TimeMachine.Simulation.Checkers.Schedules;

/// <summary>The expected state of one schedule, derived from the committed commands.</summary>
internal sealed class ScheduleModel(GroupId group, JobKey key, ScheduleDefinition definition, UnixMs createdAt)
{
    public GroupId Group => group;

    public JobKey Key => key;

    public ScheduleDefinition Definition { get; set; } = definition;

    public CommandNumber RouteRevision { get; set; }

    public bool IsPaused { get; set; }

    public TimetableCursor Cursor { get; set; } = new(createdAt);

    /// <summary>The cursor from before the newest job of the timetable.</summary>
    public TimetableCursor Before { get; set; }

    /// <summary>The edition of the time-zone data that all steps since the last change have used; null after a change
    /// of the edition.</summary>
    public SimZones? OnlyZones { get; set; }

    public bool HasStepped { get; set; }

    /// <summary>The latest time at which a pause, an outage or a wait has ended.</summary>
    public UnixMs MissedUntil { get; set; }

    /// <summary>The time of a resume that no step has followed yet; otherwise 0.</summary>
    public UnixMs ResumedAt { get; set; }

    /// <summary>The latest time that was skipped, apart from outages and duplicates; otherwise 0.</summary>
    public UnixMs LastSkipped { get; set; }

    /// <summary>What <see cref="LastSkipped"/> was at the cursor's last return.</summary>
    public UnixMs SkippedThrough { get; set; }

    public bool IsWaiting { get; set; }

    public long CreatedCount { get; set; }

    public int KeepLastMax { get; set; }

    /// <summary>The true time of the last command.</summary>
    public long ChangedUs { get; set; }

    /// <summary>All its jobs that were not withdrawn, oldest first.</summary>
    public List<(string Key, UnixMs Nominal, UnixMs Due, bool IsRun)> Jobs { get; } = [];

    /// <summary>The keys of all its jobs, oldest first. A withdrawn job has also pushed an older one out of the
    /// schedule's open jobs.</summary>
    public List<string> Written { get; } = [];

    /// <summary>The local times that the timetable has run, and that no new zone may repeat.</summary>
    public Dictionary<LocalMs, string> LocalJobs { get; } = [];

    public bool IsSuspended { get; set; }

    public bool HasChangedZone { get; set; }

    /// <summary>Whether the last step was at a level that limits the delay.</summary>
    public bool CutsDelay { get; set; }

    public string Route => Definition.Content.Route.ToString();

    public UnixMs? DueOf(UnixMs? nominal)
    {
        var (due, end) = (nominal + Definition.DelayMsOf(key), Definition.Timetable.End);
        return CutsDelay && end != default && due > end ? end : due;
    }

    /// <summary>Returns the times of a timetable after a cursor, up to and including a time.</summary>
    public IEnumerable<UnixMs> TimesOf(Timetable timetable, SimZones zones, TimetableCursor cursor, UnixMs until)
    {
        var timeline = Timeline.Of(timetable, zones, createdAt)!;
        for (; timeline.Next(cursor) is { } next && next.Time <= until; cursor = cursor.After(next))
        {
            // A timeline that repeats an occurrence would keep this loop from ending.
            Invariant.Require(cursor.IsBefore(next));
            yield return next.Time;
        }
    }

    public Timeline TimelineIn(SimZones zones) => Timeline.Of(Definition.Timetable, zones, createdAt)!;

    /// <summary>Returns the next time in the edition in which it is latest; null if one edition has none.</summary>
    public UnixMs? LatestNext() =>
        TimelineIn(SimZones.Old).Next(Cursor) is { } old && TimelineIn(SimZones.New).Next(Cursor) is { } other
        && (Definition.Timetable.Count == 0 || CreatedCount < Definition.Timetable.Count)
            ? old.Time > other.Time ? old.Time : other.Time
            : null;

    public override string ToString() => $"schedule {key}";
}
