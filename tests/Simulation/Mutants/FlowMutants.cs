namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs in lanes and debounce.</summary>
internal static class FlowMutants
{
    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("lane-refill-ignores-new-jobs", "LaneMembers.cs", "end = LanePosition.Min(end, lane.Lowest);", "",
            "A job that came after the leader's scan stays behind the frontier.") { Rule = "lane-order" },
        new("lane-refill-of-any-step", "AdvanceLane.cs", " || lane.Step != Step", "") { Rule = "lane-order" },
        new("lane-parks-the-job-at-its-frontier", "LaneRow.cs",
            "!Frontier.Precedes(position)", "position.Precedes(Frontier)", "Each refill then lists only that job.")
        {
            Rule = "lane-stuck",
        },
        new("lane-never-refilled", "VNodeDuty.cs", "if (applied.IsArmed)",
            "if (applied.IsArmed && this is not LaneRounds)")
        {
            Rule = "lane-stuck",
        },
        new("lane-without-displacement", "LanePlaces.cs", " || TryDisplace(lane))", ")") { Rule = "lane-order" },
        new("lane-retry-loses-its-place", "LanePlaces.cs", "if ((mayHaveBegun || !hasBegun) && !vnode",
            "if (!vnode")
        {
            Rule = "lane-place",
        },
        new("lane-has-one-more-place", "LanePlaces.cs",
            "lane.Holders.Count >= lane.Terms.Concurrency ||", "lane.Holders.Count > lane.Terms.Concurrency ||")
        {
            Also = ("LanePlaces.cs", "Count - lane.Terms.Concurrency;", "Count - lane.Terms.Concurrency - 1;"),
            Rule = "lane-limit",
        },
        new("lane-parked-job-claimed", "ClaimJob.cs", " || row.IsParked", "") { Rule = "lane-order" },
        new("lane-without-gap", "LaneRow.cs", "GapEnd = time + Terms.GapMs;", "GapEnd = time;")
        {
            Rule = "lane-gap",
        },
        new("lane-retry-without-gap", "LanePlaces.cs", "TryBeginGap(job, next);", "")
        {
            Rule = "lane-gap",
        },
        new("lane-keeps-its-first-terms", "LaneMembers.cs", "row.Version > lane.TermsVersion",
            "lane.TermsVersion == default")
        {
            Also = ("LaneWrites.cs", "if (!isEntered)", "if (lane.TermsVersion == default)"),
            Rule = "lane-limit",
        },
        new("lane-jumps-the-queue", "LanePlaces.cs", "UnixMs.Max(vnode.Time, lane.GapEnd))", "lane.GapEnd)")
        {
            Rule = "lane-turn",
        },
        new("debounce-successor-dropped-on-failure", "RecordOutcome.cs",
            "FailedCount = failedCount,", "FailedCount = failedCount, Debounce = isFailure ? null : row.Debounce,")
        {
            Rule = "debounce-stale",
        },
        new("debounce-successor-dropped-on-delivery", "JobRow.cs",
            "Debounce = Successor is null ? null : Debounce,", "Debounce = null,") { Rule = "debounce-lost" },
        new("debounce-cancel-keeps-the-successor", "CancelJob.cs",
            "SparesSuccessor ? row.Debounce : null", "row.Debounce")
        {
            Rule = "debounce-cancel",
        },
        new("debounce-without-pin", "ClaimJob.cs", "Pins.PinIfDue(vnode, Key, row);", "")
        {
            Rule = "debounce-starved",
        },
        new("debounce-waits-from-the-last-request", "DebounceJob.cs", "? earlier.UnsentSince : Time;", "? Time : Time;")
        {
            Also = ("DebounceJob.cs", "?? default }).WithWaitOf(unsent);", "?? default });"),
            Rule = "debounce-wait",
        },
        new("debounce-forgets-an-earlier-limit", "DebounceJob.cs",
            "?? default }).WithWaitOf(unsent);", "?? default });")
        {
            Rule = "debounce-wait",
        },
        new("debounce-drops-unfinished-work", "Debouncing.cs", "if (TakesOver(vnode, old, successor))",
            "if (successor.IsUnfinished)", "A successor replaces its job after any attempt, whenever it is due.")
        {
            Rule = "debounce-kept",
        },
        new("debounce-hides-a-successor", "DebounceJob.cs", "answer = answer.AsSuccessor();", "",
            "The response is that of a replacement, but the old content is sent.")
        {
            Rule = "debounce-stale",
        },
        new("debounce-pin-never-ends", "Pins.cs", "< FirstMs << (state.PinCount - 1)", "< FirstMs * 1_000_000")
        {
            Rule = "debounce-pin",
        },
    ];
}
