namespace TimeMachine.Simulation.Mutants;

/// <summary>Bugs in schedules.</summary>
internal static class ScheduleMutants
{
    private const string Advance = "AdvanceSchedule.cs";
    private const string Jobs = "OccurrenceJobs.cs";
    private const string Planner = "SchedulePlanner.cs";
    private const string Put = "PutSchedule.cs";

    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("schedule-step-after-a-change", Advance, " || stored.Step != Step", "",
            "A step that was planned before a pause, a delete or an update takes effect after it.")
        {
            Rule = "schedule-stopped",
        },
        new("schedule-job-due-when-created", Advance, "occurrence.Time, due, Salt)", "occurrence.Time, Time, Salt)")
        {
            Rule = "schedule-early",
        },
        new("schedule-overlap-ignored", Advance, "OverlapPolicy.Allow && jobs.IsAnyOpen(",
            "OverlapPolicy.Allow && row.Open.Length > 1 && jobs.IsAnyOpen(") { Rule = "schedule-overlap" },
        new("schedule-overlap-judged-ahead", Advance, "IsEmpty) && Time < due", "IsEmpty) && Time < due - 1_000")
        {
            Rule = "schedule-missed",
        },
        new("skipped-time-replaces-a-retry", Advance, "CreatedCount > stored.", "CreatedCount >= stored.")
        {
            Rule = "schedule-lost",
        },
        new("schedule-repeats-a-backfill", Advance, "existing is not null || row.Filled.MayContain(occurrence)",
            "existing is not null", "The job of the backfill is already removed when the schedule reaches its time.")
        {
            Rule = "schedule-twice",
        },
        new("schedule-count-ignored", "ScheduleRow.cs", "Definition.Timetable.Count - CreatedCount",
            "Definition.Timetable.Count - CreatedCount + 1") { Rule = "schedule-count" },
        new("backfill-forgets-filled-ranges", "BackfillSchedule.cs", "row.Filled.Contains(occurrence) || ", "")
        {
            Rule = "schedule-twice",
        },
        new("pause-leaves-a-claimed-job", "PauseSchedule.cs", "jobs.CancelAhead(row);", "")
        {
            Also = ("OccurrenceJobs.cs", "job.TriggerTime <= vnode.Time + vnode.Options.StopWaitMs", "job.InBacklog"),
            Rule = "schedule-stopped",
        },
        new("pause-cancels-a-claimed-job", "PauseSchedule.cs", "jobs.IsAboutToSend(stored)", "stored.Open.Length < 0")
        {
            Rule = "schedule-lost",
        },
        new("idle-run-starts-beside-a-job", "RunSchedule.cs", "IfIdle && jobs.IsAnyOpen(stored!)",
            "IfIdle && stored!.Open.Length < 0") { Rule = "schedule-overlap" },
        new("resume-misses-nothing", "ResumeSchedule.cs", "Missed = new MissedTimes(Time, SkipReason.Paused),", "")
        {
            Rule = "schedule-missed",
        },
        new("withdrawn-time-is-lost", Jobs, "Cursor = newest.Before,", "") { Rule = "schedule-preview" },
        new("finished-job-wakes-no-schedule", Jobs, "row.IsWaiting ? vnode.Time - ScheduleRow.LeadMs : row.WakeAt",
            "row.WakeAt") { Rule = "schedule-stuck" },
        new("schedule-erases-dead-jobs", Jobs, "{ IsUnfinished: false, KeepsBody: false }", "{ IsUnfinished: false }")
        {
            Rule = "schedule-keep",
        },
        new("update-drops-unhandled-times", Put, "HasPastTimes(row) ? row.Next - 1 : Time", "Time")
        {
            Rule = "schedule-update",
        },
        new("update-repeats-handled-times", Put,
            "since = row.Cursor.Reached;", "") { Rule = "schedule-update" },
        new("schedule-update-has-earlier-times", Put, "since = Switch.Value.Since;", "") { Rule = "schedule-update" },
        new("schedule-update-records-no-skips", Put, "(WithoutDroppedTimes(vnode, row))", "(row)")
        {
            Rule = "schedule-update",
        },
        new("schedule-zone-repeats-a-local-time", Put, "Settled = keepsNames", "Settled = keepsNames && isSameZone")
        {
            Rule = "schedule-twice",
        },
        new("schedule-job-due-after-the-end", "JobDelay.cs", "nominal + Ms > End;", "nominal > End;")
        {
            Rule = "schedule-early",
        },
        new("schedule-held-without-the-option", Planner, " && row.Definition.PausesWithRoute", "")
        {
            Rule = "schedule-held",
        },
        new("schedule-held-for-ever", "ScheduleRounds.cs", "? !IsRoutePaused(row) :", "? row.IsWaiting :")
        {
            Rule = "schedule-stuck",
        },
        new("schedule-hold-misses-nothing", Planner,
            "row.IsSuspended ? new MissedTimes(now, SkipReason.Paused) : row.Missed", "row.Missed")
        {
            Rule = "schedule-missed",
        },
        new("schedule-calendar-drifts", "CalendarInterval.cs", "dayCount * LocalMs.MsPerDay;",
            "(dayCount * LocalMs.MsPerDay) + 1_000;") { Rule = "schedule-calendar" },
        new("latest-missed-time-skipped", Planner, "run.Last - 1", "run.Last") { Rule = "schedule-skipped" },
        new("missed-window-ignored", Planner, "missed.Until - row.Definition.MissedWindowMs - 1", "default")
        {
            Rule = "schedule-missed",
        },
        new("short-delay-counts-as-outage", Planner, "due < now - OutageMs && row.Missed.Until < now - OutageMs",
            "due < now - 2_000 && row.Missed.Until < now - 2_000")
        {
            Rule = "schedule-missed",
        },
        new("cursor-of-instants", "Timeline.cs", "Math.Max(fromMs, cursor.Local.Value + 1)",
            "Math.Max(fromMs, cursor.Time.Value + Zone.SpanAt(cursor.Time).OffsetMs + 1)",
            "The next time is found from the last instant, so a fixed time repeats when the clock is set back.")
        {
            Also = (Advance, "!stored.Cursor.IsBefore(occurrence)", "occurrence.Kind == 0"),
            Rule = "endless-turn",
        },
        new("new-leader-plans-no-schedules", "ScheduleTable.cs", "reader.Bytes().ToArray();",
            "reader.Bytes().IsEmpty ? [] : IndexEnd;", "The floor of the index is lost when a replica is opened.")
        {
            Rule = "schedule-stuck",
        },
        new("schedule-request-repeated", "ScheduleCommand.cs",
            "stored?.Requests.AnswerTo(RequestId) is { } known", "row?.Requests.AnswerTo(default) is { } known")
        {
            Rule = "request-id",
        },
    ];
}
