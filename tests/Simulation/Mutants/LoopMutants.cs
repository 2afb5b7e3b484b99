namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs of the loop that drives a node: applies, checkpoints, snapshots, replicas,
/// starts.</summary>
internal static class LoopMutants
{
    private const string Applies = "NodeLoop.Applies.cs";
    private const string Checkpoints = "NodeLoop.Checkpoints.cs";
    private const string Snapshots = "NodeLoop.Snapshots.cs";
    private const string Replicas = "NodeLoop.Replicas.cs";

    public static IReadOnlyList<Mutant> All { get; } =
    [
        .. OfApplies,
        .. OfCheckpoints,
        .. OfSnapshots,
        .. OfReplicas,
        .. OfStarts,
    ];

    private static IEnumerable<Mutant> OfApplies =>
    [
        new("rest-of-a-range-forgotten", Applies, "if (last < range.Last)", "if (last < range.First)")
        {
            Rule = "invariant: entry.Index == Point.Index + 1",
        },
        new("waiting-range-replaced", "ApplyQueue.cs", "continues ? range with { First = waiting.First } : range;",
            "range;", "Waiting entries are skipped when more are committed.")
        {
            Rule = "invariant: entry.Index == Point.Index + 1",
        },
    ];

    private static IEnumerable<Mutant> OfCheckpoints =>
    [
        new("checkpoint-counts-later-entries", Checkpoints,
            "_checkpoints[group] = store.EndCheckpoint();",
            "store.EndCheckpoint();\n            _checkpoints[group] = Core.Find(group)!.Point.Index;",
            "The log is cut behind entries that are in no rows yet.") { Rule = "rows-behind-log" },
        new("failed-checkpoint-counts", Checkpoints,
            "Core.OnCheckpointEnded(group, CheckpointOf(group), Now);",
            "Core.OnCheckpointEnded(group, Core.Find(group)!.Point.Index, Now);") { Rule = "rows-behind-log" },
        new("checkpoint-without-its-index", Checkpoints,
            "replica.WriteCheckpoint();\n                var jobs", "var jobs", "Entries are applied again.")
        {
            Rule = "rows-behind-log",
        },
        new("checkpointed-replica-stays-due", "CheckpointPolicy.cs",
            "progress.DirtySince = progress.Applied > progress.Checkpoint ? now : null;", "progress.DirtySince = now;",
            "A second checkpoint has nothing to write, and counts as failed.") { Rule = "checkpoint-repeated" },
        new("checkpoint-while-a-snapshot-is-installed", "NodeCore.Replicas.cs",
            "Checkpoints.Reserve(arrival.Group, arrival.SnapshotId);", "_ = arrival;",
            "An older state takes the place of the snapshot after the log counts on it.")
        {
            Rule = "checkpoint-in-install",
        },
    ];

    private static IEnumerable<Mutant> OfSnapshots =>
    [
        new("snapshot-finished-beside-a-checkpoint", Snapshots,
            "if (!_running.ContainsKey(snapshot.Group))", "if (snapshot.Last is not null)")
        {
            Rule = "checkpoint-in-install",
        },
        new("snapshot-named-by-a-later-index", "OutgoingSnapshots.cs",
            "var point = snapshot.Point;", "var point = loop.Core.Find(read.Group)!.Point;")
        {
            Also = ("NodeCore.Replicas.cs", " || point.Index != arrival.Index\n            || !Eng",
                "\n            || !Eng"),
            Rule = "content-hash",
        },
        new("part-that-cannot-be-read-not-answered", "OutgoingSnapshots.cs",
            "loop.Core.Engine.OnChunkRead(read, default, default, null, default);",
            "_ = read;", "The transfer never ends.") { Rule = "not-caught-up" },
    ];

    private static IEnumerable<Mutant> OfReplicas =>
    [
        new("ended-replica-created-again", Replicas, "&& !Core.Engine.IsDead(wanted.Replica);", ";")
        {
            Also = ("MultiRaft.Inputs.cs", "isFromLeader && !_dead.Contains(message.To)", "isFromLeader"),
            Rule = "invariant: !_dead.Contains(replica)",
        },
        new("damage-found-while-applying-ignored", "Applier.cs",
            "how far it is.\n            node.Replicas.MarkDamaged(replica, now, output);", "how far it is.")
        {
            Rule = "invariant: entry.Index == Point.Index + 1",
        },
        new("replica-of-an-earlier-disk-created", Replicas, "Identity.Owns(wanted.Replica) && ", "")
        {
            Rule = "disk-term",
        },
        new("damaged-replica-goes-on", Replicas,
            "_toSetAside.Add(raft.Self);\n            EndReplica(group);",
            "_toSetAside.Add(raft.Self);\n            Core.Stop(group, Now, _output);",
            "It comes back under its id at the next start.") { Rule = "invariant: !Has(group)" },
    ];

    private static IEnumerable<Mutant> OfStarts =>
    [
        new("commit-noted-before-its-entries", "RaftCore.Ready.cs",
            "new HardState(Term, Vote, Applicable);", "new HardState(Term, Vote, CommitIndex);",
            "A sound log looks cut.") { Rule = "commit-unwritten" },
    ];
}
