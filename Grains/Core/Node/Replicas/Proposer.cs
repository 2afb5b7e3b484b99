using System.Runtime.InteropServices;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>Proposes commands, and gives each result to its waiter. A vnode's commands of one turn share an entry.
/// </summary>
internal sealed class Proposer(MultiRaft engine, ReplicaSet replicas, TriggerEngine trigger, DatabaseUsage usage)
{
    /// <summary>An entry is applied as a whole, and a small command may read and write a large row.</summary>
    private const long EntryRowBytesMax = 4 << 20;

    private readonly List<GroupId> _open = [];
    private readonly List<ProposedEntry> _lost = [];

    /// <summary>The number of entries that were begun since the last turn.</summary>
    public int OpenCount => _open.Count;

    public bool HasWork => _open.Count > 0;

    /// <summary>Adds a command to the entry that the group's leader proposes at the next turn.</summary>
    public void Add(GroupReplica replica, JobCommand command, Waiter waiter, MonoMs now, NodeOutput output)
    {
        command = trigger.WithRetention(command);
        if (HasManyLargeRows(replica) || !replica.Batch.TryAdd(command))
        {
            Propose(replica, now, output);
            var isAdded = replica.Batch.TryAdd(command);
            Invariant.Require(isAdded);
        }

        if (replica.BatchWaiters.Count == 0)
        {
            _open.Add(replica.Group);
        }

        replica.BatchWaiters.Add(waiter);
    }

    /// <summary>Adds a command to the same entry as the last <see cref="Add"/> for this replica.</summary>
    /// <returns>False if that entry is full. The waiter is not called then.</returns>
    public bool TryJoin(GroupReplica replica, JobCommand command, Waiter waiter)
    {
        Invariant.Require(replica.BatchWaiters.Count > 0);
        if (HasManyLargeRows(replica) || !replica.Batch.TryAdd(trigger.WithRetention(command)))
        {
            return false;
        }

        replica.BatchWaiters.Add(waiter);
        return true;
    }

    public void ProposeAll(MonoMs now, NodeOutput output)
    {
        foreach (var group in _open)
        {
            if (replicas.Find(group) is { } replica)
            {
                Propose(replica, now, output);
            }
        }

        _open.Clear();
    }

    /// <summary>Proposes a complete entry at once. The waiter gets one result for all its commands.</summary>
    /// <returns>False if the proposal was refused. The waiter is not called then.</returns>
    public bool TryPropose(GroupId group, ReadOnlySpan<byte> payload, Waiter waiter)
    {
        if (engine.Propose(group, payload, out var index) != ProposeStatus.Accepted)
        {
            return false;
        }

        replicas[group].Proposed.AddWhole(index, engine.Find(group)!.Term, waiter);
        return true;
    }

    /// <summary>Proposes a system command at once. The cluster must have reached the feature level that it needs.
    /// </summary>
    /// <returns>False if the proposal was refused. The waiter is not called then.</returns>
    public bool TryPropose(SystemCommand command, Waiter? waiter = null)
    {
        Invariant.Require(command.LevelNeeded <= engine.Level);
        var group = GroupId.System;
        if (engine.Propose(group, SystemCommandCodec.Encode(command), out var index) != ProposeStatus.Accepted)
        {
            return false;
        }

        if (waiter is { } waiting)
        {
            replicas[group].Proposed.Add(index, engine.Find(group)!.Term, waiting);
        }

        return true;
    }

    /// <summary>Answers the waiters of the entry that a replica has just applied, and of those that it replaced.
    /// </summary>
    public void OnApplied(GroupReplica replica, ApplyOutput applied, MonoMs now, NodeOutput output)
    {
        var isOurs = replica.Proposed.Take(replica.Point.Index, replica.Point.Term, out var proposed, _lost);
        if (isOurs)
        {
            AnswerApplied(proposed, applied, now, output);
            replica.Proposed.Recycle(proposed);
        }

        foreach (var lost in _lost)
        {
            AnswerAll(lost, new JobAnswer(ErrorCode.ProposalLost), now, output);
            replica.Proposed.Recycle(lost);
        }

        _lost.Clear();
    }

    /// <summary>Fails all commands of a replica that will apply no more entries.</summary>
    public void LoseAll(GroupReplica replica, MonoMs now, NodeOutput output)
    {
        foreach (var entry in replica.Proposed.TakeAll())
        {
            AnswerAll(entry, new JobAnswer(ErrorCode.OutcomeUnknown), now, output);
        }

        // These were not proposed yet.
        foreach (var waiter in replica.BatchWaiters)
        {
            AnswerOne(waiter, new JobAnswer(ErrorCode.NotLeader), now, output);
        }

        replica.Batch.Clear();
        replica.BatchWaiters.Clear();
    }

    private static bool HasManyLargeRows(GroupReplica replica) =>
        replica.Machine is JobStateMachine { VNode.Jobs: var jobs }
        && replica.Batch.Count * Math.Max(jobs.LargestRowBytes, jobs.UsualRowBytes) >= EntryRowBytesMax;

    private void Propose(GroupReplica replica, MonoMs now, NodeOutput output)
    {
        if (replica.BatchWaiters.Count == 0)
        {
            return;
        }

        var status = engine.Propose(replica.Group, replica.Batch.Payload, out var index);
        if (status == ProposeStatus.Accepted)
        {
            var term = engine.Find(replica.Group)!.Term;
            replica.Proposed.Add(index, term, CollectionsMarshal.AsSpan(replica.BatchWaiters));
        }
        else
        {
            var code = status == ProposeStatus.Overloaded ? ErrorCode.Overloaded : ErrorCode.NotLeader;
            foreach (var waiter in replica.BatchWaiters)
            {
                AnswerOne(waiter, new JobAnswer(code), now, output);
            }
        }

        replica.Batch.Clear();
        replica.BatchWaiters.Clear();
    }

    private void AnswerApplied(in ProposedEntry proposed, ApplyOutput applied, MonoMs now, NodeOutput output)
    {
        if (proposed.IsWhole)
        {
            AnswerAll(proposed, new JobAnswer(ErrorCode.None), now, output);
            return;
        }

        foreach (var answer in applied.Answers)
        {
            AnswerOne(proposed.Waiters[answer.Position], answer.Answer, now, output);
        }
    }

    private void AnswerAll(in ProposedEntry entry, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        foreach (var waiter in entry.Waiters)
        {
            AnswerOne(waiter, answer, now, output);
        }
    }

    private void AnswerOne(in Waiter waiter, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        usage.Release(waiter.Reserved);
        waiter.Answer(answer, now, output);
    }
}
