namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs of what binds a node together: replicas, answers, the router, routes and permits.</summary>
internal static class NodeMutants
{
    private const string Gate = "RouteGate.cs";
    private const string Permits = "RouteGate.Permits.cs";
    private const string Share = "PermitShare.cs";

    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("rebuilt-replica-keeps-its-id", "Engine/MultiRaft.cs", "_dead.Add(replica);", "_ = replica;",
            "A damaged replica comes back empty under the id that voted and acknowledged before.")
        {
            Rule = "invariant: replica != ReplicaId.None && !IsDead(replica)",
        },
        new("damaged-checkpoint-opened", "ReplicaRecovery.cs", "= point.Index < group.BaseIndex;",
            "= point.Index < group.BaseIndex && point.Index.Value < 0;") { Rule = "disk-log" },
        new("answered-before-commit", "Proposer.cs",
            "replica.Proposed.Add(index, term, CollectionsMarshal.AsSpan(replica.BatchWaiters));",
            "replica.BatchWaiters.ForEach(waiter => AnswerOne(waiter, default, now, output));")
        {
            Rule = "acknowledged-unapplied",
        },
        new("overwritten-proposal-acknowledged", "Proposer.cs",
            "AnswerAll(lost, new JobAnswer(ErrorCode.ProposalLost), now, output);",
            "AnswerAll(lost, new JobAnswer(ErrorCode.None), now, output);") { Rule = "acknowledged-unapplied" },
        new("answer-of-another-entry", "ProposedEntries.cs", "if (entry.Index == index && entry.Term == term)",
            "if (entry.Index == index)", "What another leader wrote at the index answers this node's caller.")
        {
            Rule = "acknowledged-unapplied",
        },
        new("read-before-apply", "Reader.cs", "replica.Point.Index < read.ReadIndex)", "read.ReadIndex.Value < 0)")
        {
            Rule = "stale-read",
        },
        new("router-retries-under-a-new-request-id", "Router.cs", "_lastTry, request.Call));",
            "_lastTry, request is { Attempts: > 1, Call: JobRequest job } ? job with "
            + "{ RequestId = new RequestId(job.RequestId.Value + (ulong)request.Attempts) } : request.Call));")
        {
            Rule = "acknowledged-early",
        },
        new("router-guesses-a-refusal", "Router.cs",
            "var mayTakeEffect = !request.Call.IsRead && request.OpenTries.Count > 0;", "var mayTakeEffect = false;",
            "Says unavailable where the request took effect.") { Rule = "refused-took-effect" },
        new("slots-of-a-cut-off-node-given-back-at-once", Share,
            "_earlierPermitEndsAt + PermitTiming.Waited(PermitTiming.SendWithinMs + TimeoutMs);",
            "_earlierPermitEndsAt;") { Rule = "permit" },
        new("permit-outlives-its-time", Permits, "_hasPermit && now < _permitUntil;", "_hasPermit;")
        {
            Rule = "permit",
        },
        new("share-granted-before-its-record", Share,
            "Offer => Target.AtMost(Record);", "Offer => new(Target.Slots, Target.AtMost(Record).Rate);")
        {
            Rule = "permit",
        },
        new("rate-granted-before-its-record", Share,
            "Offer => Target.AtMost(Record);", "Offer => new(Target.AtMost(Record).Slots, Target.Rate);")
        {
            Rule = "permit",
        },
        new("share-taken-back-before-its-holder-knows", Share,
            "IsSettled => Holder.Adopted >= AnnouncedIn;", "IsSettled => Holder.Adopted >= 0;") { Rule = "permit" },
        new("share-given-back-is-taken-again", Permits, "if (grant.Since <= use.GrantedIn)",
            "if (grant.Since < 0)") { Rule = "permit" },
        new("moved-rate-does-not-rest", "RoutePermits.cs", "return resting;", "return 0;") { Rule = "permit-rest" },
        new("missed-write-slots-are-saved-up", "WritePacer.cs",
            "_slotNs = Math.Max(nextNs, Ns(now));", "_slotNs = _hasSent ? nextNs : Ns(now);") { Rule = "pace" },
        new("new-granter-does-not-wait", "PermitGranter.cs", "HolderOf(record.Node, record.Session, now));",
            "HolderOf(record.Node, record.Session, now - (2 * PermitTiming.PermitMs)));",
            "Permits that its predecessor gave are taken to be over.") { Rule = "permit" },
        new("deposed-granter-prolongs-permits", "PermitGranter.cs", "holder.WaitingSequence = request.Sequence;",
            "holder.ReadySequence = request.Sequence;") { Rule = "permit" },
        new("unconfirmed-routes-claim", Permits, "return _hasConfirmed && now < _confirmedUntil;",
            "return _hasConfirmed;") { Rule = "in-force" },
        new("pause-answered-before-it-is-in-force", "SystemCalls.cs",
            "if (!isDeferredKind || !answer.IsOk)", "if (isDeferredKind || !answer.IsOk)") { Rule = "in-force" },
        new("put-of-a-route-answered-before-it-is-in-force", "SystemCalls.cs",
            "|| (kind == SystemCommandKind.PutRoute && !answer.IsNew)", "") { Rule = "in-force" },
        new("paused-route-sends", Gate,
            "if (!IsConfirmed(now) || route.IsPaused)\n        {\n            return false;",
            "if (!IsConfirmed(now))\n        {\n            return false;")
        {
            Also = ("Admission.cs", "if (route.IsPaused)",
                "if (route.IsPaused && queue.ClaimCount > 1_000)"),
            Rule = "claim-paused",
        },
    ];
}
