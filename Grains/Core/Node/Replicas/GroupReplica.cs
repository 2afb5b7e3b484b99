using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Changes;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <summary>One replica's state machine and store, and the calls that wait for its entries to be applied.</summary>
public sealed class GroupReplica(
    GroupId group, ReplicaId id, IRowStore store, IStateMachine machine, AppliedPoint point)
{
    public GroupId Group { get; } = group;

    /// <summary>The replica's id, which is never reused.</summary>
    public ReplicaId Id { get; } = id;

    public IRowStore Store { get; } = store;

    public IStateMachine Machine { get; } = machine;

    /// <summary>The recent changes of the replica's jobs.</summary>
    public required ChangeHistory Changes { get; init; }

    /// <summary>Returns the index that an entry has in the positions of changes.</summary>
    internal static LogIndex PositionOf(IStateMachine machine, LogIndex index) =>
        machine is JobStateMachine jobs ? index + jobs.VNode.LastRestart.PositionsAhead : index;

    /// <summary>The last entry that the rows include.</summary>
    public AppliedPoint Point { get; private set; } = point;

    /// <summary>Proposals of this node that are not applied yet.</summary>
    internal ProposedEntries Proposed { get; } = new();

    /// <summary>The commands of the entry that is proposed at the next turn.</summary>
    public required CommandBatch Batch { get; init; }

    /// <summary>One waiter for each command in <see cref="Batch"/>, in order.</summary>
    internal List<Waiter> BatchWaiters { get; } = [];

    /// <summary>Confirmed reads that wait for their index to be applied.</summary>
    public List<(ulong Token, LogIndex Index)> Reads { get; } = [];

    /// <summary>The term in which this replica leads and has applied an entry of that term; otherwise zero.</summary>
    public Term ArmedTerm { get; set; }

    /// <summary>Whether the replica was found damaged. It is then no longer read, applied to or checkpointed.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>Describes damage that the store does not know of, for the log; otherwise null.</summary>
    internal string? Damage { get; set; }

    internal RowWait ApplyRows { get; } = new(FetchPriority.Due);

    /// <summary>The commit index when <see cref="FollowerFetches"/> last deferred a fetch of this replica.</summary>
    internal LogIndex DeferredThrough { get; set; }

    internal RowWait CheckpointRows { get; } = new(FetchPriority.Due);

    /// <summary>The next committed entries, if they had left memory and were read from the log again.</summary>
    internal List<Entry> Replayed { get; } = [];

    /// <summary>Finds an entry that is in memory.</summary>
    internal bool TryGetEntry(RaftLog log, LogIndex index, out Entry entry)
    {
        if (Replayed.Count == 0 || index < Replayed[0].Index || index > Replayed[^1].Index)
        {
            return log.TryGet(index, out entry);
        }

        entry = Replayed[(int)(index - Replayed[0].Index)];
        return true;
    }

    /// <summary>Returns whether the rows that a checkpoint reads are cached. If not, it begins a fetch.</summary>
    internal bool TryPrepareCheckpoint(NodeOutput output)
    {
        if (!CheckpointRows.IsWaiting && ProbeCheckpoint(CheckpointRows) is { } fetch)
        {
            output.Fetches.Add(fetch);
        }

        return !CheckpointRows.IsWaiting;
    }

    /// <summary>Returns the fetch of the rows that <see cref="WriteCheckpoint"/> reads; null if they are cached.
    /// </summary>
    internal RowFetch? ProbeCheckpoint(RowWait rows)
    {
        if (Machine is not JobStateMachine jobs || Store.Cache is null)
        {
            return null;
        }

        rows.Begin(jobs.Probe);
        jobs.VNode.Jobs.Index.Counters.ProbePending();
        return rows.End(jobs.Probe, Group);
    }

    /// <summary>Applies the next committed entry. Adds responses and effects in the order of its commands.</summary>
    /// <remarks><paramref name="probed"/> has the commands if a probe has already decoded them.</remarks>
    public void Apply(in Entry entry, ApplyOutput output, IReadOnlyList<JobCommand>? probed = null)
    {
        Invariant.Require(entry.Index == Point.Index + 1);
        if (Machine is JobStateMachine jobs)
        {
            jobs.Apply(entry.Index, entry.Kind, entry.Payload, probed, output);
        }
        else
        {
            Machine.Apply(entry.Index, entry.Term, entry.Kind, entry.Payload, output);
        }

        if (Replayed.Count > 0 && Replayed[^1].Index == entry.Index)
        {
            Replayed.Clear();
        }

        var configuration = Point.Configuration;
        if (entry.Kind == EntryKind.Configuration)
        {
            var isValid = Configuration.TryDecode(entry.Payload.Span, out var changed);
            Invariant.Require(isValid && changed is not null);
            configuration = changed;
        }

        Point = new AppliedPoint(entry.Index, entry.Term, configuration, Id);
    }

    /// <summary>Writes the in-memory state and the applied point to the store, for a checkpoint or snapshot.</summary>
    public void WriteCheckpoint()
    {
        Machine.WriteCheckpoint();
        Point.Write(Store);
    }
}
