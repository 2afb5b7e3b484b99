using TimeMachine.Core.Jobs;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <summary>A duty that works in short steps on the vnodes that this node leads. A vnode waits in a queue for its step.
/// The step plans from the cached rows, and proposes commands. If rows are missing, they are fetched and the step is
/// repeated. If rows are damaged, so is the replica, and its work ends.</summary>
internal abstract class VNodeDuty<TWork>(NodeContext node, int stepsPerTurn = 1) : Duty, IWaiterOwner
    where TWork : VNodeWork
{
    private readonly PriorityQueue<TWork, (long At, long Order)> _queue = new();
    private readonly Awaited<(TWork Work, MonoMs ProposedAt)> _openCommands = new();
    private long _lastOrder;

    protected NodeContext Node { get; } = node;

    /// <summary>The led vnodes that have work, in the order in which it began.</summary>
    protected OrderedDictionary<GroupId, TWork> Led { get; } = [];

    protected int QueuedCount => _queue.Count;

    private MonoMs NextStepAt => _queue.TryPeek(out _, out var next) ? new MonoMs(next.At) : MonoMs.Never;

    public override bool HasWork(MonoMs now) => NextDeadline(now) <= now;

    public override MonoMs NextDeadline(MonoMs now) => NextStepAt;

    public override void Advance(MonoMs now, NodeOutput output)
    {
        var left = stepsPerTurn;
        while (left > 0 && NextStepAt <= now && _queue.TryDequeue(out var work, out var queued))
        {
            if (!work.IsOver && work.StepAt.Value == queued.At)
            {
                work.StepAt = MonoMs.Never;
                RunStep(work, now, output);
                left--;
            }
        }
    }

    public sealed override void OnApplied(in AppliedEntry applied, MonoMs now)
    {
        if (applied.IsArmed)
        {
            Watch(applied.Replica, now);
        }
    }

    public sealed override void OnLeading(GroupReplica replica, RaftCore core, MonoMs now)
    {
        End(replica.Group);
        Watch(replica, now);
    }

    public sealed override void OnLeadingEnded(GroupReplica replica, MonoMs now, NodeOutput output) =>
        End(replica.Group);

    public void OnResult(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        var (work, proposedAt) = _openCommands.Take(token);
        OnAnswer(work, answer, proposedAt, now);
    }

    /// <summary>Called after each entry of a led vnode that has no work. Returns null if it still has none.</summary>
    protected abstract TWork? TryBegin(GroupReplica replica, JobStateMachine jobs, MonoMs now);

    /// <summary>Runs one step. It reads rows through <see cref="TryPlan"/>, and queues the next step itself.</summary>
    protected abstract void Step(TWork work, MonoMs now, NodeOutput output);

    /// <summary>Called after each entry of a vnode whose work has begun.</summary>
    protected virtual void OnChanged(TWork work, MonoMs now)
    {
    }

    /// <summary>Called with the result of each command of <see cref="Propose"/>, even if the work is over.</summary>
    protected virtual void OnAnswer(TWork work, in JobAnswer answer, MonoMs proposedAt, MonoMs now)
    {
    }

    protected virtual void OnFetched(TWork work, MonoMs now) => Queue(work, now);

    /// <summary>Queues a step, unless the work has an earlier one, waits for rows, or is over.</summary>
    protected void Queue(TWork work, MonoMs at)
    {
        if (at < work.StepAt && !work.Rows.IsWaiting && !work.IsOver)
        {
            work.StepAt = at;
            _queue.Enqueue(work, (at.Value, ++_lastOrder));
        }
    }

    protected void RunStep(TWork work, MonoMs now, NodeOutput output)
    {
        try
        {
            Step(work, now, output);
        }
        catch (RowsDamagedException)
        {
            Node.Replicas.MarkDamaged(work.Replica, now, output);
        }
    }

    /// <summary>Runs a planner without waiting for the disk.</summary>
    /// <returns>False if rows were missing. <see cref="OnFetched"/> is called when they have arrived.</returns>
    protected bool TryPlan<TPlan>(TWork work, Func<TPlan> planner, NodeOutput output, out TPlan plan)
    {
        work.Rows.Begin(work.Jobs.Probe);
        plan = planner();
        if (work.Rows.End(work.Jobs.Probe, work.Group) is { } fetch)
        {
            output.Fetches.Add(fetch with { Resume = (at, _) => OnFetched(work, at) });
        }

        return !work.Rows.IsWaiting;
    }

    protected void Propose(
        TWork work, JobCommand command, MonoMs now, NodeOutput output, Reservation reserved = default)
    {
        var waiter = new Waiter(this, _openCommands.Add((work, now))) { Reserved = reserved };
        Node.Proposer.Add(work.Replica, command, waiter, now, output);
    }

    /// <summary>Proposes a complete entry at once. <see cref="OnAnswer"/> gets one result for it.</summary>
    /// <returns>False if the proposal was refused.</returns>
    protected bool TryProposeEntry(TWork work, ReadOnlySpan<byte> payload, MonoMs now)
    {
        var token = _openCommands.Add((work, now));
        var isProposed = Node.Proposer.TryPropose(work.Group, payload, new Waiter(this, token));
        if (!isProposed)
        {
            _openCommands.Remove(token);
        }

        return isProposed;
    }

    protected void End(GroupId group)
    {
        if (Led.Remove(group, out var work))
        {
            work.IsOver = true;
        }
    }

    private void Watch(GroupReplica replica, MonoMs now)
    {
        if (Led.TryGetValue(replica.Group, out var work))
        {
            OnChanged(work, now);
        }
        else if (replica.Machine is JobStateMachine jobs && TryBegin(replica, jobs, now) is { } begun)
        {
            Led.Add(replica.Group, begun);
        }
    }
}
