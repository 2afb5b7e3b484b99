namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs of the cluster's feature level. Runs with nodes of two versions see them.</summary>
internal static class LevelMutants
{
    private const string Tracker = "LevelTracker.cs";

    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("level-of-the-newest-node", Tracker, "level < told.LevelMax ? level : told.LevelMax",
            "level > told.LevelMax ? level : told.LevelMax") { Rule = "level-early" },
        new("silent-nodes-do-not-hold-the-level", Tracker, """
                            || silentMs(node.Node, now) > SilentMsMax || now - told.Since < settledMs)
                        {
                            return null;
            """, """
                            || silentMs(node.Node, now) > SilentMsMax || now - told.Since < settledMs)
                        {
                            continue;
            """, "The level rises while a node of the older version is cut off.") { Rule = "level-early" },
    ];
}
