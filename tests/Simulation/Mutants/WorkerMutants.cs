namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs in pull routes and leases.</summary>
internal static class WorkerMutants
{
    private const string Broken = "lease-broken";
    private const string Forged = "lease-forged";
    private const string Stuck = "lease-stuck";

    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("first-lease-without-time-to-arrive", "Workers/Leases.cs",
            "Waited(PullTiming.ArrivalMs + claim.LeaseMs)", "Waited(claim.LeaseMs - PullTiming.BufferMs)")
        {
            Rule = Broken,
        },
        new("extend-keeps-the-deadline", "LeaseCalls.cs",
            "if (deadline > lease.Deadline)", "if (deadline < now)")
        {
            Rule = Broken,
        },
        new("new-leader-assumes-the-shortest-lease", "Workers/Leases.cs",
            "Waited(PullTiming.ArrivalMs + claim.LeaseMs)",
            "Waited(PullTiming.ArrivalMs + Math.Min(claim.LeaseMs, 2_000))") { Rule = Broken },
        new("extend-answered-by-an-unconfirmed-leader", "LeaseCalls.cs",
            "node.Reader.Begin(group, waiter) is var refusal and not ErrorCode.None", "ErrorCode.None is var refusal")
        {
            Rule = "lease-unconfirmed",
        },
        new("lease-taken-over-like-a-webhook", "InheritedClaims.cs", " && !view.IsLease)", ")") { Rule = Broken },
        new("new-leader-forgets-the-leases", "Workers/Leases.cs",
            "if (view.IsLease)", "if (view.IsLease && now == MonoMs.Never)") { Rule = "hours-stuck" },
        new("leases-never-lapse", "Workers/Leases.cs", "SetTimer(lease, lease.Deadline);\n", "\n") { Rule = Stuck },
        new("lapse-is-no-failure", "Workers/Leases.cs",
            "isOfJob: hasArrived", "isOfJob: false")
        {
            Rule = "lease-attempts",
        },
        new("first-crash-kills-a-job", "Workers/Leases.cs",
            "isGuilty ? AttemptVerdict.Never", "lapseCount > 0 ? AttemptVerdict.Never") { Rule = "lease-attempts" },
        new("lapse-forgets-the-progress", "RecordOutcome.cs", " ?? claim.Note?.Progress", "")
        {
            Rule = "lease-progress",
        },
        new("inherited-leases-take-no-slots", "Workers/Leases.cs",
            "Slots.Take(Add(replica, claim, job, now), now);", "Add(replica, claim, job, now);")
        {
            Rule = "lease-concurrency",
        },
        new("duplicate-jobs-reach-two-polls", "OpenGrants.cs",
            " || !grant!.Seen.Add(supply.LeftCount))", " || grant is null)") { Rule = "lease-twice" },
        new("due-jobs-not-announced", "RouteQueues.cs", "Supplied.Add(queue.Key);", "") { Rule = "lease-late" },
        new("poll-gets-more-than-its-slots", "Workers/Polls.cs",
            "jobs.Count < jobsMax && bytes", "bytes") { Rule = "lease-slots" },
        new("settle-ignores-the-salt", "SettleLease.cs", " || row.Salt != Salt", "") { Rule = Forged },
        new("settle-ignores-the-route", "SettleLease.cs", " || row.Route != Route", "") { Rule = Forged },
        new("extend-ignores-the-salt", "Workers/Leases.cs", " && lease.Id == id ?", " ?") { Rule = Forged },
        new("late-done-ends-a-running-attempt", "SettleLease.cs",
            "ApplyTo(vnode, row) : lost;", "ApplyTo(vnode, row) : (this with { Claim = open.Number }).Apply(vnode);")
        {
            Rule = "lease-fence",
        },
        new("cancel-hidden-from-the-worker", "LeaseCalls.cs",
            "claim.IsStopped ? LeaseStatus.Cancelled : LeaseStatus.Held", "LeaseStatus.Held") { Rule = "lease-cancel" },
        new("lease-renewed-after-the-timeout", "LeaseCalls.cs",
            "if (leases.HasTimedOut(lease, now, time))", "if (leases.HasTimedOut(lease, now - 60_000, time))")
        { Rule = "lease-timeout" },
        new("receipt-not-stored", "ExtendClaim.cs", "AwaitsReceipt = false,", "")
        {
            Also = ("LeaseCalls.cs", "if (leases.ClaimOf(lease!).AwaitsReceipt)", "if (lease!.IsOver)"),
            Rule = Broken,
        },
        new("receipt-expected-from-a-plain-worker", "JobOffers.cs",
            "= demand.SendsReceipts;", "= true;") { Rule = Broken },
    ];
}
