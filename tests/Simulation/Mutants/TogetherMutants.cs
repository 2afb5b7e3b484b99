namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs that only the runs of all features together must catch.</summary>
internal static class TogetherMutants
{
    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("bulk-redrive-gives-places-in-steps", "LaneBarriers.cs", "=> WasRedriven(operation, row),", "=> false,")
        {
            Rule = "together-order",
        },
        new("bulk-replay-has-a-time-for-each-step", "AdvanceOperation.cs",
            "var isOrdered = row.Content.Lane.IsSet && KeepsOrder(vnode);", "var isOrdered = false;")
        {
            Rule = "together-order",
        },
        new("move-brings-old-limits-back", "LaneWrites.cs", "? content with { Lane = lane.JobTerms }", "? content")
        {
            Rule = "together-places",
        },
        new("bulk-cancel-gives-places-in-steps", "LaneBarriers.cs",
            "BulkAction.Delete => IsOwed(operation, job, row),", "BulkAction.Delete => false,")
        {
            Rule = "together-covered",
        },
        new("retry-ignores-the-gap", "LanePlaces.cs", "lane.BeginGap(vnode.Time);", "")
        {
            Rule = "together-gap",
        },
        new("batch-enters-its-lane-unsorted", "BatchOrder.cs", "items[turn] = item;", "")
        {
            Project = MutatedProject.Grains,
            Rule = "together-order",
        },
        LatenessMutants.Late("reports-three-seconds-late", "claim.Key.Id.Contains(\"{report}@\")", "together-late"),
        new("failed-webhook-waits-a-minute", "AttemptPolicy.cs", "Backoff.DrawMs(route,",
            "(route.IsPull ? 0 : 60_000) + Backoff.DrawMs(route,", "Jobs are late long after the cause has ended.")
        {
            Rule = "together-late",
        },
        new("alert-comes-at-half-its-time", "ScheduleRow.cs", "+ alert.AfterMs +", "+ (alert.AfterMs / 2) +")
        {
            Rule = "together-alert",
        },
        new("fixed-lane-is-not-listed", "ListLanesByKey.cs", " || lane.FixedTerms.IsSet;", ";")
        {
            Rule = "together-read",
        },
        Again(NodeMutants.All, "paused-route-sends", "together-early"),
        Again(WorkerMutants.All, "duplicate-jobs-reach-two-polls", "together-doubled"),
    ];

    /// <summary>Returns a bug of another table, which a rule of these runs must see as well.</summary>
    private static Mutant Again(IEnumerable<Mutant> table, string name, string rule) =>
        table.Single(mutant => mutant.Name == name) with { Name = $"together-{name}", Rule = rule };
}
