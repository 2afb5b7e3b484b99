namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs of the jobs' state machine.</summary>
internal static class JobMutants
{
    private const string Claim = "ClaimJob.cs";
    private const string Client = "ClientCommand.cs";
    private const string Inherited = "InheritedClaims.cs";
    private const string Memory = "RequestMemory.cs";
    private const string Outcome = "RecordOutcome.cs";
    private const string Vnode = "ApplyContext.cs";

    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("late-outcome-of-an-old-claim", Outcome, " || claim.Number != Claim)", ")") { Rule = "outcome-fence" },
        new("claim-supersedes-any", Claim,
            "if (open.Number != Supersedes || open.Mode != DeliveryMode.AtLeastOnce)",
            "if (open.Mode != DeliveryMode.AtLeastOnce)",
            "Leaders do not name the claim that they replace, and replicas do not check it.")
        {
            Also = ("OpenClaims.cs", "        Supersedes = claim.Supersedes,\n", ""),
            Rule = "job-model",
        },
        new("at-most-once-superseded", Claim,
            "if (open.Number != Supersedes || open.Mode != DeliveryMode.AtLeastOnce)",
            "if (open.Number != Supersedes)")
        {
            Also = (Inherited, "else if (claim.Mode == DeliveryMode.AtMostOnce)", "else if (claim.Mode == default)"),
            Rule = "job-model",
        },
        new("at-most-once-retried", Outcome, "claim.Mode == DeliveryMode.AtMostOnce &&", "claim.Mode == default &&")
        {
            Rule = "job-model",
        },
        new("stopped-job-claimed-again", Claim, "open.IsStopped ? ErrorCode.Finished : ", "")
        {
            Also = (Inherited, "if (claim.IsStopped)", "if (claim.IsStopped && claim.Attempt > 1_000)"),
            Rule = "job-model",
        },
        new("stopped-job-retried", Outcome, "        _ when claim.IsStopped => JobState.Cancelled,\n", "")
        {
            Rule = "job-model",
        },
        new("released-stopped-job-armed-again", Outcome,
            "if (claim.IsStopped)", "if (claim.IsStopped && claim.Attempt > 1_000)") { Rule = "job-model" },
        new("lost-retry", Outcome,
            "vnode.Wait(Key, row, next);", "vnode.Jobs.Put(Key, row, next with { InBacklog = true });")
        {
            Rule = "due-floor",
        },
        new("reborn-route-sends-older-jobs", Claim, "row.RouteRevision < RouteCreated ?", "row is null ?")
        {
            Rule = "claim-reborn",
        },
        new("expiry-by-local-clock", "EndJob.cs", " || !vnode.IsExpired(row))", ")",
            "Replicas trust a proposer whose clock is a second ahead, instead of the time in the log.")
        {
            Also = ("PendingJob.cs", "Group.Clock.Now > ExpiresAt;", "Group.Clock.Now + 1_000 > ExpiresAt;"),
            Rule = "expired-early",
        },
        new("cancel-wins-in-retrying", "CancelJob.cs",
            "row.State == JobState.Scheduled ? CancelResult.Won",
            "row.State is JobState.Scheduled or JobState.Retrying ? CancelResult.Won") { Rule = "job-model" },
        new("upsert-of-a-claimed-job", Client, "vnode.Jobs.IsClaimed(Key) || ", "") { Rule = "job-model" },
        new("upsert-of-a-retrying-job", Client,
            " || (row is { State: JobState.Retrying, Successor: null } && IfMatch is null)", "") { Rule = "job-model" },
        new("create-over-a-finished-job-succeeds", "CreateJob.cs", "if (isSame && willRun)", "if (isSame)")
        {
            Rule = "job-model",
        },
        new("repeated-request-takes-effect-again", Memory, "if (request.Id == id)",
            "if (request.Id == id && request.Time.Value < 0)") { Rule = "request-id" },
        new("forgotten-request-takes-effect-again", Memory, "return id.Sequence <= mark.Sequence;", "return false;")
        {
            Rule = "request-id",
        },
        new("run-of-a-retrying-job-writes-a-new-version", "RunJobNow.cs",
            "KeepsVersion(vnode, row) ? RetryNow(vnode, row) : ", "") { Rule = "job-model" },
        new("moved-job-keeps-its-webhook-id", "RescheduleJob.cs",
            "            Version = vnode.Number,\n            Salt = Salt,\n            TriggerTime = triggerTime,\n"
            + "            Due = due,", "Version = vnode.Number, TriggerTime = triggerTime, Due = due,")
        {
            Rule = "webhook-id",
        },
        new("job-without-a-meta-is-replayed", "ReplayJob.cs", "!row.IsReplayable", "row.State != JobState.Delivered")
        {
            Rule = "job-model",
        },
        new("kept-job-loses-its-meta", Vnode, "RetainedFrom(keepsBody), isForReplay)", "RetainedFrom(keepsBody))")
        {
            Rule = "job-model",
        },
        new("all-versions-share-a-webhook-id", "JobWrites.cs", "node.NextSalt()", "7") { Rule = "webhook-id" },
        new("delivered-job-forgets-its-attempt", Outcome, " || !vnode.Rules.AreBefore04;", ";")
        {
            Rule = "last-attempt",
        },
        new("two-jobs-share-a-version", Vnode, "NumbersAhead, position);", "NumbersAhead, position / 2);")
        {
            Rule = "send-without-claim",
        },
        new("due-floor-past-a-late-insert", "AdvanceDueFloor.cs", " || isLate", "") { Rule = "due-floor" },
        new("insert-below-the-floor-keeps-it", Vnode, "DueFloor = due;", "_ = due;") { Rule = "due-floor" },
        new("snapshot-without-claims", "JobTable.Checkpoint.cs",
            "writer.VarInt(ClaimCount);\n        SortedClaims().ForEach(claim => claim.Write(writer));",
            "writer.VarInt(0);") { Rule = "content-hash" },
        new("replay-over-a-newer-tree", "JobStateMachine.cs",
            "Applied = new LogIndex(reader.I64());", "Applied = new LogIndex(reader.I64() - 1);")
        {
            Rule = "checkpoint-index",
        },
        new("non-deterministic-apply", "WriteJob.cs",
            "CreatedAt = Time,", "CreatedAt = Time + (vnode.GetHashCode() & 1),") { Rule = "content-hash" },
    ];
}
