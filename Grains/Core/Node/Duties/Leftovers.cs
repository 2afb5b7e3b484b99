using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Operations;

namespace TimeMachine.Core.Node;

/// <summary>Removes the rows of a led vnode that only further use would replace: finished bulk operations, the fences
/// of deleted routes, and the counters of jobs whose retention has ended.</summary>
/// <remarks>Each replica deletes some of those counters with each entry, so an empty command is enough for them.
/// </remarks>
internal sealed class Leftovers(NodeContext node, LongOperations longOperations) : VNodeDuty<Leftovers.Work>(node)
{
    /// <summary>The longest pause between two steps of a vnode, in ms.</summary>
    private const int CheckEveryMs = 600_000;

    /// <summary>The pause after a command, and while the time is unknown, in ms.</summary>
    private const int PauseMs = 1_000;

    /// <summary>The entries of a busy vnode get this time to delete the counters, in ms.</summary>
    private const int CountersWaitMs = 10_000;

    /// <summary>This node has had this revision of the route table for ten minutes. So every other node has it too, or
    /// has stopped using its table.</summary>
    private CommandNumber _settledRevision;
    private CommandNumber _sampledRevision;
    private MonoMs _sampleAt;

    protected override Work? TryBegin(GroupReplica replica, JobStateMachine jobs, MonoMs now)
    {
        if (!HasLeftovers(jobs))
        {
            return null;
        }

        var work = new Work(replica, countersAt: now + CountersWaitMs);
        Queue(work, now);
        return work;
    }

    protected override void Step(Work work, MonoMs now, NodeOutput output)
    {
        if (!HasLeftovers(work.Jobs))
        {
            End(work.Group);
        }
        else if (Node.Clock.TryNow(work.Group, now, out var time))
        {
            ForgetOrWait(work, time, now, output);
        }
        else
        {
            Queue(work, now + PauseMs);
        }
    }

    protected override void OnAnswer(Work work, in JobAnswer answer, MonoMs proposedAt, MonoMs now) =>
        Queue(work, now + PauseMs);

    private static bool HasLeftovers(JobStateMachine jobs) =>
        jobs.Operations.All.Count > 0 || jobs.Fences.Count > 0 || HasOldCounters(jobs);

    private static bool HasOldCounters(JobStateMachine jobs) => jobs.VNode.Jobs.Index.Counters.HasMoreToExpire;

    private void ForgetOrWait(Work work, UnixMs time, MonoMs now, NodeOutput output)
    {
        var expiry = new OperationExpiry(work.Jobs.VNode, Node.Options.Scrub.CopyMs, time);
        var expired = new List<CommandNumber>();
        long waitMs = HasOldCounters(work.Jobs) ? work.CountersAt - now : CheckEveryMs;
        foreach (var operation in work.Jobs.Operations.All)
        {
            var leftMs = Math.Max(expiry.LeftMsOf(operation), longOperations.LeftMsOf(operation.Spec, now));
            waitMs = Math.Min(waitMs, leftMs);
            if (leftMs <= 0 && expired.Count < ForgetLeftovers.OperationsMax)
            {
                expired.Add(operation.Start);
            }
        }

        var floor = work.Jobs.Fences.FloorAbove(SettledRevision(now));
        if (waitMs > 0 && floor == default)
        {
            Queue(work, now + Math.Max(PauseMs, waitMs));
            return;
        }

        Propose(work, new ForgetLeftovers { Time = time, Operations = expired, RouteFloor = floor }, now, output);
    }

    private CommandNumber SettledRevision(MonoMs now)
    {
        if (now >= _sampleAt)
        {
            _settledRevision = _sampledRevision;
            _sampledRevision = Node.Routes.Revision;
            _sampleAt = now + CheckEveryMs;
        }

        return _settledRevision;
    }

    internal sealed class Work(GroupReplica replica, MonoMs countersAt)
        : VNodeWork(replica, new RowWait(FetchPriority.Bulk))
    {
        /// <summary>From this time on, old counters get commands.</summary>
        public MonoMs CountersAt => countersAt;
    }
}
