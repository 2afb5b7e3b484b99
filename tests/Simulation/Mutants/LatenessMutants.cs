namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs that lose no stored job, but keep jobs from running on time.</summary>
internal static class LatenessMutants
{
    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("webhooks-three-seconds-late", "SendCheck.cs",
            "return time >= claim.Due;", "return time >= claim.Due + (claim.Route!.IsPull ? 0 : 3_000);")
        {
            Also = ("SendCheck.cs", "waitMs = claim.Due - time;", "waitMs = Math.Abs(claim.Due - time);"),
            Rule = "late-in-calm",
        },
        new("drain-never-ends", "PlannedStop.cs", "loop.Core.IsLeaving = false;", ""),
        new("leader-stays-beside-a-cut-link", "Fitness.cs", "IsImpaired => _cut.IsLasting || ", "IsImpaired => "),
        new("leader-stays-on-a-slow-disk", "Fitness.cs", " || _slow.IsLasting || ", " || "),
        new("cut-link-not-reported", "NodeReports.cs", "CutFrom = core.Fitness.CutFrom,", ""),
        new("release-sent-once", "Workers/Releases.cs", "release.TryCount + 1 >= triesMax", "triesMax > 0"),
        new("stop-drops-jobs-in-transit", "PlannedStop.cs", " || loop.Core.HasJobsInTransit", ""),
        new("stop-allowed-beside-a-full-disk", "StopCheck.cs", " && !IsFuller(member.Node)", ""),
        new("leases-fill-a-vnode", "VNodeLeases.cs", "!budget.HasRoom(route, leasesMax) &&", "leasesMax < 0 &&"),
        new("lost-job-waits-for-its-lease", "Workers/Leases.cs",
            "claim.AwaitsReceipt ? PullTiming.ReceiptMs : firstMs", "firstMs"),
    ];
}
