using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <summary>Applies committed entries, and passes their results to the duties and the waiters.</summary>
internal sealed class Applier(NodeContext node, DutyList duties, FollowerFetches followers)
{
    private readonly ApplyOutput _applied = new();

    /// <summary>Called for each applied entry. For the simulator's checkers and for metrics.</summary>
    public Action<GroupReplica, Entry, ApplyOutput>? Observer { get; set; }

    /// <summary>Applies committed entries of one replica. Does nothing if it has ended or is damaged. It stops
    /// early if an entry or its rows are not in memory, if the memtables are full, or after much indexing.</summary>
    /// <returns>The last entry of the range that needs no further call.</returns>
    public LogIndex Apply(in ApplyRange range, MonoMs now, NodeOutput output)
    {
        var core = node.Engine.Find(range.Group);
        var replica = node.Replicas.Find(range.Group);
        if (core is null || replica is not { IsDamaged: false } || replica.Id != range.Replica)
        {
            return range.Last;
        }

        var wasAlone = replica.Point.Configuration.IsOnlyVoter(replica.Id);
        try
        {
            ApplyAll(replica, core, range, now, output);
        }
        catch (RowsDamagedException)
        {
            // Half an entry may be applied, so the replica must not serve reads or report how far it is.
            node.Replicas.MarkDamaged(replica, now, output);
            return range.Last;
        }

        node.Engine.OnApplied(range.Group, replica.Point.Index);
        if (wasAlone && !replica.Point.Configuration.IsOnlyVoter(replica.Id))
        {
            // If the log is lost, the checkpoint must show that the group has other copies.
            node.Replicas.Checkpoints.Hasten(range.Group, replica.Point.Index);
        }

        node.Reader.OnApplied(replica, now, output);
        return replica.Point.Index < range.Last ? replica.Point.Index : range.Last;
    }

    /// <summary>A new leader acts only after it has applied the first entry of its term.</summary>
    private static bool MayArm(GroupReplica replica, RaftCore core) =>
        core.Role == RaftRole.Leader && replica.Point.Term == core.Term;

    private void ApplyAll(GroupReplica replica, RaftCore core, in ApplyRange range, MonoMs now, NodeOutput output)
    {
        for (var index = range.First; index <= range.Last; index += 1)
        {
            if (index <= replica.Point.Index)
            {
                continue;
            }

            if (replica.ApplyRows.IsWaiting || node.Replicas.Checkpoints.IsBlocked(range.Group)
                || !replica.TryGetEntry(core.Log, index, out var entry))
            {
                return;
            }

            var commands = Probe(replica, core, entry, range.Last, output);
            if (replica.ApplyRows.IsWaiting)
            {
                return;
            }

            _applied.Clear();
            replica.Apply(entry, _applied, commands);
            node.Replicas.Checkpoints.OnApplied(range.Group, index, replica.Store.FreshBytes, now);
            PassOn(replica, core, entry, now, output);
            output.IndexedCount += _applied.IndexedCount;
            if (node.Replicas.Checkpoints.IsFull || output.HasIndexedEnough)
            {
                return;
            }
        }
    }

    /// <summary>Begins a fetch if an entry would read the disk.</summary>
    /// <returns>The entry's commands, if they were decoded.</returns>
    private IReadOnlyList<JobCommand>? Probe(
        GroupReplica replica, RaftCore core, in Entry entry, LogIndex last, NodeOutput output)
    {
        if (replica.Machine is not JobStateMachine jobs || replica.Store.Cache is null)
        {
            return null;
        }

        replica.ApplyRows.Begin(jobs.Probe);
        jobs.TidyEarly();
        var commands = jobs.ProbeEntry(entry);
        if (core.Role == RaftRole.Leader && entry.Term == core.Term && replica.ArmedTerm != core.Term)
        {
            jobs.VNode.Probe.VisitClaims();
        }

        for (var index = entry.Index + 1; index <= last && jobs.Probe.HasMissed; index += 1)
        {
            // The same fetch serves the next entries.
            var hasRoom = jobs.Probe.MissCount < jobs.VNode.Probe.AheadCount;
            if (hasRoom && replica.TryGetEntry(core.Log, index, out var next))
            {
                jobs.ProbeEntry(next);
            }
        }

        if (replica.ApplyRows.End(jobs.Probe, replica.Group) is { } fetch)
        {
            if (!followers.TryDefer(replica, core, fetch))
            {
                output.Fetches.Add(fetch);
            }

            output.IndexedCount += commands is [BuildIndex, ..] ? BuildIndex.RowsMax : 0;
        }

        return commands;
    }

    private void PassOn(GroupReplica replica, RaftCore core, in Entry entry, MonoMs now, NodeOutput output)
    {
        replica.Changes.Add(GroupReplica.PositionOf(replica.Machine, entry.Index), _applied.Changes.All, now);
        Observer?.Invoke(replica, entry, _applied);
        var isArmed = replica.ArmedTerm == core.Term && core.Role == RaftRole.Leader;
        duties.OnApplied(new AppliedEntry(replica, core, entry.Kind, _applied, isArmed), now);
        if (isArmed)
        {
            output.AddExpiries(_applied.Changes.All);
        }

        if (!isArmed && MayArm(replica, core))
        {
            replica.ArmedTerm = core.Term;
            duties.OnLeading(replica, core, now);
        }

        node.Proposer.OnApplied(replica, _applied, now, output);
    }
}
