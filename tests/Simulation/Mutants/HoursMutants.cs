namespace TimeMachine.Simulation.Mutants;

/// <summary>Bugs in the opening hours of routes.</summary>
internal static class HoursMutants
{
    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("send-after-closing", "SendCheck.cs", "if (!claim.Queue!.IsOpenAt(time))", "if (claim.Queue is null)",
            "Only the claim reads the hours.")
        {
            Also = ("SendCheck.cs", "=> claim.Route!.HasHours", "=> claim.Route is null"),
        },
        new("hours-miss-a-change-of-the-clock", "OpeningTimes.cs",
            "Math.Min(piece.EndMs - span.OffsetMs, span.End.Value)", "piece.EndMs - span.OffsetMs"),
        new("closed-time-uses-up-retries", "RecordOutcome.cs", "claim.GiveUpAt + ClosedMs", "claim.GiveUpAt"),
    ];
}
