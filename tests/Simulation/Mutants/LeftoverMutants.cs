namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs in the removal of finished bulk operations, and of the fences of deleted routes.</summary>
internal static class LeftoverMutants
{
    private const string Command = "ForgetLeftovers.cs";
    private const string Late = "forget-late";

    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("finished-operation-stays", Command, "vnode.Operations.Remove(finished);", "") { Rule = Late },
        new("fence-of-deleted-route-stays", Command, "vnode.Fences.RaiseFloor(RouteFloor);", "") { Rule = Late },
        new("operation-forgotten-at-once", "OperationExpiry.cs", "return keptMs - ranMs - ", "return -ranMs - ")
        {
            Rule = "forget-early",
        },
        new("forgotten-operation-starts-again", "OperationExpiry.cs", "Now - spec.CreatedAt >= keptMs", "keptMs < 0")
        {
            Rule = "forget-repeats",
        },
    ];
}
