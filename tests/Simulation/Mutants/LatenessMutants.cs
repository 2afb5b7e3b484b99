namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs that lose no stored job, but keep jobs from running on time.</summary>
internal static class LatenessMutants
{
    public static IReadOnlyList<Mutant> All { get; } =
    [
        Late("webhooks-three-seconds-late", "claim.Route!.Key.Id == \"hook\"", "late-in-calm"),
        Late("retries-three-seconds-late", "claim.Attempt > 1", "late-retry"),
        Late("schedules-three-seconds-late", "claim.Key.Id.Contains(\"}@\")", "late-schedule"),
        Late("at-most-once-three-seconds-late", "claim.Mode == Jobs.DeliveryMode.AtMostOnce", "late-at-most-once"),
        Late("limited-routes-three-seconds-late", "claim.Route!.IsLimited", "late-limited"),
        Late("routes-with-hours-three-seconds-late", "claim.Route!.HasHours", "late-in-hours"),
        new("failing-jobs-go-first", "Overtaking.cs", "=> _failedCount >= FailuresMin;", "=> _failedCount < 0;",
            "A held route probes only with its oldest jobs, so a healthy job waits for all that fail.")
        {
            Rule = "late-beside-failures",
        },
        new("refused-lane-holds-its-route", "Outcomes.cs", " && claim.IsInLane;", " && claim.Attempt < 0;")
        {
            Rule = "late-beside-failures",
        },
        new("hanging-lanes-fill-the-window", "RouteQueue.cs", "ClaimCount - LaneRequests.PassedCount", "ClaimCount")
        {
            Also = ("Outcomes.cs", "accepted.Window!.OnLanesAtFault(passedCount);", ""),
            Rule = "late-beside-lanes",
        },
        new("no-scout-beside-hanging-lanes", "Scouts.cs", "if (_isStopped)", "if (_isStopped || !isHeld)",
            "Lanes that begin to hang together fill the window before any request can pass them.")
        {
            Rule = "late-beside-lanes",
        },
        new("drain-never-ends", "PlannedStop.cs", "loop.Core.IsLeaving = false;", "") { Rule = "routine-stuck" },
        new("leader-stays-beside-a-cut-link", "Fitness.cs", "IsImpaired => _cut.IsLasting || ", "IsImpaired => ")
        {
            Rule = "late-after-fault",
        },
        new("cut-link-not-reported", "NodeReports.cs", "CutFrom = core.Fitness.CutFrom,", "")
        {
            Rule = "fault-unreported",
        },
        new("release-sent-once", "Workers/Releases.cs", "release.TryCount + 1 >= triesMax", "triesMax > 0")
        {
            Rule = "attempt-wasted",
        },
        new("stop-drops-jobs-in-transit", "PlannedStop.cs", " || loop.Core.HasJobsInTransit", "")
        {
            Rule = "attempt-wasted",
        },
        new("stop-allowed-beside-a-full-disk", "StopCheck.cs", " && !IsFuller(member.Node)", "")
        {
            Rule = "unsafe-step",
        },
        new("leases-fill-a-vnode", "VNodeLeases.cs", "!budget.HasRoom(route, leasesMax) &&", "leasesMax < 0 &&")
        {
            Rule = "late-in-calm",
        },
        new("lost-job-waits-for-its-lease", "Workers/Leases.cs",
            "claim.AwaitsReceipt ? PullTiming.ReceiptMs : firstMs", "firstMs") { Rule = "late-after-fault" },
    ];

    /// <summary>Delays the webhooks that meet a condition by three seconds.</summary>
    public static Mutant Late(string name, string condition, string rule) => new(
        name,
        "SendCheck.cs",
        "claim.Due, time, context.Now)",
        $"claim.Due + (!claim.Route!.IsPull && {condition} ? 3_000 : 0), time, context.Now)")
    {
        Also = ("SendCheck.cs", "AskAgain(claim.Due - time)", "AskAgain(Math.Abs(claim.Due - time))"),
        Rule = rule,
    };
}
