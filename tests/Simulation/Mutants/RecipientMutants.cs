namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs towards recipients that are slow, silent, throttling or away for a while.</summary>
internal static class RecipientMutants
{
    private const string Attempts = "RecordOutcome.cs";
    private const string Table = "ClaimTable.cs";
    private const string Outcomes = "Outcomes.cs";
    private const string Sends = "SendCheck.cs";
    private const string Window = "SendWindow.cs";

    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("unwritten-attempts-fail", Attempts,
            "is not (OutcomeKind.Complete or OutcomeKind.Postpone) && !WroteNothing;", "is not OutcomeKind.Complete;",
            "A recipient that is away for a while makes jobs dead that it never saw.") { Rule = "job-model" },
        new("unwritten-attempts-are-numbered", Attempts,
            "var attemptCount = WroteNothing ? row.AttemptCount : claim.Attempt;", "var attemptCount = claim.Attempt;",
            "A job that nobody has seen cannot be cancelled with certainty.") { Rule = "job-model" },
        new("given-up-while-held", Attempts,
            "is not (OutcomeKind.Complete or OutcomeKind.Postpone)", "is not OutcomeKind.Complete")
        {
            Rule = "job-model",
        },
        new("age-counts-from-the-epoch", "ClaimJob.cs",
            "GiveUpAt = row.TriedSinceOr(Time) + RetryForMs,",
            "GiveUpAt = new UnixMs(RetryForMs),",
            "The first failure ends the job.") { Rule = "job-model" },
        new("throttling-counts-as-failure", Outcomes, "return isRepeated && askedMs == 0;", "return true;",
            "A recipient that accepts one job at a time makes the others dead.")
        {
            Rule = "blameless",
        },
        new("failed-probe-counts", Outcomes, "return !window.IsHeld;", "return true;",
            "A long outage uses up the attempts of the jobs that wait.")
        {
            Rule = "held-attempt",
        },
        new("hold-ignored", Window, "return _probing == 0 && now >= _heldUntil;", "return openCount < _size;")
        {
            Also = (Window, "(probe == _hold && now >= _heldUntil);", "(probe >= 0);"),
            Rule = "hold",
        },
        new("claims-made-before-a-hold-are-sent-into-it", Window,
            "(probe == _hold && now >= _heldUntil);", "(probe >= 0);")
        {
            Rule = "hold",
        },
        new("retry-after-cut", Window,
            "_heldUntil = MonoMs.Max(_heldUntil, now + Math.Max(askedMs, _holdMs));", "_heldUntil = now + _holdMs;")
        {
            Rule = "hold",
        },
        new("old-answers-end-a-hold", Window, "if (State == Suspect || probe == _hold)", "if (probe <= _hold)",
            "What was sent before the recipient asked for time is taken for its end.")
        {
            Also = (Window, "if (now < _heldUntil)", "if (now.Value < 0)"),
            Rule = "hold",
        },
        new("no-ramp-after-a-hold", Window, "_size = 1;", "")
        {
            Rule = "stampede",
        },
        new("hold-never-ends", Window, "if (State == Suspect || probe == _hold)", "if (probe < 0)",
            "The route sends only one job at a time.")
        {
            Rule = "hold-kept",
        },
        new("lost-probe-blocks-its-route", Window, "if (probe == _probing)", "if (probe < 0)")
        {
            Rule = "not-delivered",
        },
        new("slot-freed-at-the-status-line", Table, "claim.Slots != ClaimSlots.NodeAndGate || claim.IsResponseOpen",
            "claim.Slots != ClaimSlots.NodeAndGate", "More requests are open than the route allows.")
        {
            Rule = "concurrency",
        },
        new("closed-response-keeps-its-slot", Outcomes, "table.FreeSlots(record);",
            "record.Slots = ClaimSlots.Node; table.FreeSlots(record);") { Rule = "slot-kept" },
        new("old-revision-sent", Sends, "&& route.Revision == claim.Route.Revision;", ";",
            "A claim that was open at a change is sent to the old address.")
        {
            Rule = "sent-stale",
        },
        new("late-connection-written", Sends, "context.Now < claim.SendDeadline;", "true;",
            "Permits of limited routes may be given to another node by then.")
        {
            Rule = "send-deadline",
        },
    ];
}
