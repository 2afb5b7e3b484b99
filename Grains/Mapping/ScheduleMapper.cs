using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;
using TimeMachine.Grains.Advice;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.TimeZones;

namespace TimeMachine.Grains.Mapping;

/// <summary>Converts schedules between the contract and the core.</summary>
internal static class ScheduleMapper
{
    /// <summary>A cursor that is further ahead of this node's clock shows that the clocks were set back, in ms.
    /// </summary>
    private const int AheadMsMax = 5_000;

    public static ScheduleDefinition DefinitionOf(string database, ScheduleSpec spec, TimeZoneData zones) => new()
    {
        Timetable = TimingMapper.TimetableOf(spec.Timing, zones),
        Content = new JobContent
        {
            Route = RouteKey.Of(database, spec.Route),
            Mode = (DeliveryMode)spec.Mode,
            Meta = spec.Meta,
            Tags = SearchMapper.TagsOf(spec.Tags),
            ExpireAfterMs = spec.ExpireAfterMs ?? 0,
            Lane = LaneMapper.TermsOf(spec.Lane),
        },
        Missed = (MissedPolicy)spec.Missed,
        MissedWindowMs = spec.MissedWindowMs,
        Overlap = (OverlapPolicy)spec.Overlap,
        JitterMs = spec.JitterMs,
        KeepLast = spec.KeepLast,
        PausesWithRoute = spec.PausesWithRoute,
        ReplacesRetries = spec.ReplacesRetries,
        Alert = spec.Alert is { } alert
            ? new AlertTerms(RouteKey.Of(database, alert.Route), alert.AfterMs) { OnRecovery = alert.OnRecovery }
            : null,
    };

    /// <summary>Converts a schedule, and computes up to <paramref name="nextCount"/> of its next times.</summary>
    public static Schedule ScheduleOf(ScheduleView view, ITimeZones zones, UnixMs now, int nextCount)
    {
        var (row, id) = (new SchedulePlanner(zones).AfterSkips(view.Key, view.Row), view.Key.Id);
        var timeline = Timeline.Of(row.Definition.Timetable, zones, row.CreatedAt);
        var isPaused = row.State == ScheduleState.Paused;
        var next = isPaused || row.IsSuspended || timeline is null ? null : NextOf(row, timeline, nextCount);
        var state = isPaused ? ScheduleStatus.Paused : next is [] ? ScheduleStatus.Finished : ScheduleStatus.Active;
        var isAhead = state == ScheduleStatus.Active && row.Cursor.Reached > now + AheadMsMax;
        return new Schedule
        {
            Collection = view.Key.Collection,
            Spec = SpecOf(id, row.Definition),
            State = state,
            WaitingFor = isAhead ? "clock" : row.IsSuspended ? "route" : row.IsWaiting ? "job" : null,
            Description = TimingDescription.Of(row.Definition.Timetable),
            Warning = TimingWarnings.Join(
                isAhead ? AheadWarningOf(row) : null, TimingWarnings.Of(row.Definition.Timetable, zones, now)),
            Version = row.Version.Value,
            CreatedAtMs = row.CreatedAt.Value,
            DelayMs = row.Definition.DelayMsOf(view.Key),
            Next =
            [
                .. (next ?? []).Select(occurrence => TimingMapper.TimeOf(occurrence, timeline!) with
                {
                    JobId = OccurrenceId.Of(id, row.NameOf(occurrence)),
                }),
            ],
            CreatedCount = row.CreatedCount,
            SkippedCount = row.SkippedCount,
            Skipped = [.. row.Skips.Select(SkipOf)],
            OpenJobs = [.. row.Open.Select(name => OccurrenceId.Of(id, name))],
            FinishedJobs = [.. row.Finished.Select(job => JobOf(id, job))],
            Filled = [.. row.Filled.Ranges.Select(static range => RangeOf(range.Times))],
            LastSuccessAtMs = TimingMapper.OrNull(row.Watch.SucceededAt.Value),
            OverdueSinceMs = TimingMapper.OrNull(row.Watch.OverdueSince.Value),
        };
    }

    public static string NameOf(SkipReason reason) => reason switch
    {
        SkipReason.Outage => "outage",
        SkipReason.Paused => "paused",
        SkipReason.Overlap => "overlap",
        SkipReason.Restored => "restored",
        SkipReason.RouteDeleted => "route_deleted",
        SkipReason.Limit => "limit",
        SkipReason.Duplicate => "duplicate",
        SkipReason.Updated => "updated",
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "no name"),
    };

    public static ScheduleSpec SpecOf(string id, ScheduleDefinition definition) => new()
    {
        Id = id,
        Timing = TimingMapper.TimingOf(definition.Timetable),
        Route = definition.Content.Route.Id,
        Meta = definition.Content.Meta,
        Mode = (Interfaces.Delivery)definition.Content.Mode,
        ExpireAfterMs = TimingMapper.OrNull(definition.Content.ExpireAfterMs),
        Missed = (ScheduleMissed)definition.Missed,
        MissedWindowMs = definition.MissedWindowMs,
        Overlap = (ScheduleOverlap)definition.Overlap,
        JitterMs = definition.JitterMs,
        KeepLast = definition.KeepLast,
        Tags = SearchMapper.TagsOf(definition.Content.Tags),
        Lane = definition.Content.Lane.IsSet ? LaneMapper.SpecOf(id, definition.Content.Lane) : null,
        PausesWithRoute = definition.PausesWithRoute,
        ReplacesRetries = definition.ReplacesRetries,
        Alert = definition.Alert is { } alert
            ? new() { AfterMs = alert.AfterMs, Route = alert.Route.Id, OnRecovery = alert.OnRecovery }
            : null,
    };

    /// <summary>Leaves out the local times that have had their jobs in another zone.</summary>
    private static List<Occurrence> NextOf(ScheduleRow row, Timeline timeline, int count)
    {
        var (times, cursor, filled) = (new List<Occurrence>(), row.Cursor, row.Filled.Ranges);
        while (times.Count < Math.Min(count, row.CountLeft) && timeline.Next(cursor) is { } next)
        {
            var done = filled.FirstOrDefault(range => range.Local.Contains(next.Local.Value)).Local;
            if (next.Kind == OccurrenceKind.Local && done != default)
            {
                cursor = cursor with { Local = new LocalMs(done.To.Value) };
                continue;
            }

            times.Add(next);
            cursor = cursor.After(next);
        }

        return times;
    }

    private static string AheadWarningOf(ScheduleRow row) =>
        "The clocks were set back, unless only this node's clock is slow. The schedule had already reached "
        + $"{new LocalMs(row.Cursor.Reached.Value)}Z, and creates no jobs until then. If you delete it and create "
        + "it again, it starts now, but may run times again.";

    private static ScheduleSkip SkipOf(SkippedTimes skipped) => new()
    {
        Reason = NameOf(skipped.Reason),
        Count = skipped.Count,
        FirstMs = skipped.First.Value,
        LastMs = skipped.Last.Value,
    };

    private static ScheduleJob JobOf(string schedule, FinishedOccurrence job) =>
        new() { Id = OccurrenceId.Of(schedule, job.Name), State = (JobStatus)job.State };

    private static ScheduleRange RangeOf(TimeRange range) => new() { FromMs = range.From.Value, ToMs = range.To.Value };
}
