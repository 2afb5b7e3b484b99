namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs that show when a disk goes back in time, when slots of the log are soon used again, and
/// when changes of a group's members are truncated.</summary>
internal static class DiskMutants
{
    private const string LostLog = "NodeLoop.LostLog.cs";

    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("truncation-keeps-configuration", "RaftLog.cs",
            "while (_configurations[^1].Index > LastIndex)",
            "while (_configurations[^1].Index > LastIndex + 1_000_000)") { Rule = "configuration-in-force" },
        new("change-before-own-entry", "RaftCore.Membership.cs",
            "if (!HasCommittedInTerm)", "if (!HasCommittedInTerm && CommitIndex.Value < 0)",
            "The majorities of two changes that different leaders began need not overlap.") { Rule = "membership" },
        new("slot-reused-before-sync", "NodeLog.Seal.cs",
            "_inFlight.Enqueue(batch);", "_inFlight.Enqueue(batch);\n        ReleaseBelow(batch.OldestEpoch);",
            "A crash finds a segment overwritten whose facts were written again, but not synced.")
        {
            Rule = "slot-reused",
        },
        new("missing-log-taken-for-a-new-one", LostLog,
            "recovered.NewestEpoch < Identity.LogEpoch ||", "") { Rule = "disk-term" },
        new("older-log-taken-for-the-newest", LostLog,
            "recovered.NewestEpoch < Identity.LogEpoch", "recovered.NewestEpoch < Math.Min(1, Identity.LogEpoch)")
        {
            Rule = "disk-log",
        },
        new("lost-records-of-unknown-groups-ignored", LostLog,
            "HasFatalGap(recovered) || recovered", "recovered") { Rule = "log-with-gap" },
        new("disk-without-its-log-keeps-its-tag", LostLog,
            "Identity = new NodeIdentity(_options.NewTag, IsFormed: true);",
            "Identity = Identity with { LogEpoch = 0 };") { Rule = "disk-term" },
        new("epoch-noted-before-it-is-synced", LostLog,
            "Core.Engine.Log.SyncedEpoch)", "Core.Engine.Log.SyncedEpoch + 1)") { Rule = "not-delivered" },
        new("epoch-never-noted", LostLog,
            "LogEpoch = Math.Max(Identity.LogEpoch, Core.Engine.Log.SyncedEpoch)", "LogEpoch = Identity.LogEpoch")
        {
            Rule = "epoch-not-noted",
        },
        new("log-of-another-node-taken-for-the-own", "NodeLoop.Start.cs",
            "_options.Log with { LogId = Identity.Tag }", "_options.Log with { LogId = 1 }")
        {
            Rule = "dead-forgotten",
        },
        new("slots-of-a-new-log-never-prepared", LostLog, "_deferredSlots.ForEach(_disk.Prepare);", "")
        {
            Rule = "not-as-planned",
        },
        new("new-log-begun-over-the-old-one", LostLog, "_disk.SetLogAside();", "") { Rule = "lost-speaks" },
    ];
}
