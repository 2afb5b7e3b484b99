namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs of quiet groups.</summary>
internal static class QuietMutants
{
    private const string Quiet = "QuietGroups.cs";

    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("quiet-follower-ignores-silence", Quiet, "WakeMissing(link.Quiet.Followed, default);", "",
            "The leader's node is down, and no follower campaigns.") { Rule = "election-timer" },
        new("quiet-leader-ignores-silence", Quiet, "if (link.Quiet.UnansweredSince <= silentSince)",
            "if (link.Quiet.UnansweredSince > now)", "A leader that is cut off does not step down.")
        {
            Rule = "check-quorum",
        },
    ];
}
