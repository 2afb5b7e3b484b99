namespace TimeMachine.Simulation.Mutants;

/// <summary>Bugs in the opening hours of routes.</summary>
internal static class HoursMutants
{
    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("send-after-closing", "AttemptPolicy.cs", "if (hours.Of(route) is not { } opening)",
            "if (hours.Of(route) is not { IsZoneKnown: false } opening)", "Only the claim reads the hours.")
        {
            Rule = "hours-closed",
        },
        new("hours-miss-a-change-of-the-clock", "OpeningTimes.cs",
            "Math.Min(piece.EndMs - span.OffsetMs, span.End.Value)", "piece.EndMs - span.OffsetMs")
        {
            Rule = "hours-closed",
        },
        new("closed-time-uses-up-retries", "RecordOutcome.cs", "claim.GiveUpAt + ClosedMs", "claim.GiveUpAt")
        {
            Rule = "hours-retry",
        },
        new("closed-route-is-late", "LateJobCounter.cs", "is not { IsZoneKnown: true } hours)",
            "is not { IsZoneKnown: true } hours || count > 0)")
        {
            Rule = "hours-late",
        },
    ];
}
