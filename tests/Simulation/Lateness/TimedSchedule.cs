using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;
using TimeMachine.Simulation.Clocks;

namespace TimeMachine.Simulation.Lateness;

/// <summary>A schedule that creates a job each second, even for the times that pass during a fault.</summary>
internal sealed class TimedSchedule
{
    private const int EveryMs = 1_000;
    private const int MissedWindowMs = 300_000;
    private readonly Timeline _timeline;
    private UnixMs _next;

    public TimedSchedule(string id, RouteKey route, UnixMs start)
    {
        Key = JobKey.Of(route.Database, route.Id, id);
        Definition = new ScheduleDefinition
        {
            Timetable = new Timetable { EveryMs = EveryMs, Start = start },
            Content = new JobContent { Route = route },
            Missed = MissedPolicy.All,
            MissedWindowMs = MissedWindowMs,
        };
        _timeline = Timeline.Of(Definition.Timetable, SimZones.Old, start)!;
        _next = start;
    }

    public JobKey Key { get; }

    public ScheduleDefinition Definition { get; }

    /// <summary>Returns the jobs that are due before a time, and that no earlier call has returned.</summary>
    public IEnumerable<(JobKey Key, UnixMs Due)> TakeJobsBefore(UnixMs time)
    {
        while (_next < time)
        {
            var due = _next;
            _next += EveryMs;
            var name = _timeline.Next(new TimetableCursor(due - 1))!.Value.Name;
            yield return (JobKey.Of(Key.Database, Key.Collection, OccurrenceId.Of(Key.Id, name)), due);
        }
    }
}
