namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs that appear only where lanes meet another feature.</summary>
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
    ];
}
