using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Node;

/// <summary>Frees the lanes in which a due job waits for a retry that is not worth the wait: its route was deleted, or
/// it has begun under a clock that was far ahead.</summary>
/// <remarks>No command visits such a lane before that retry. So the leader passes through the lanes in which a due job
/// waits, again and again. It does that only in a vnode that has seen a deletion, or whose rewind is open.</remarks>
internal sealed class StuckLanes(NodeContext node) : VNodeDuty<StuckLanes.Pass>(node)
{
    /// <summary>The period of the passes of one vnode, in ms.</summary>
    private const int EveryMs = 1_000;

    /// <summary>The node's vnodes together read one further page in this time, in ms.</summary>
    private const int PageMs = 25;

    private const int LanesPerPage = 16;
    private const int RowsPerPage = 256;

    protected override Pass? TryBegin(GroupReplica replica, JobStateMachine jobs, MonoMs now)
    {
        if (!MayHaveStuckLanes(jobs.VNode))
        {
            return null;
        }

        var pass = new Pass(replica);
        Queue(pass, now + EveryMs);
        return pass;
    }

    protected override void Step(Pass pass, MonoMs now, NodeOutput output)
    {
        if (!MayHaveStuckLanes(pass.Jobs.VNode))
        {
            End(pass.Group);
        }
        else if (!Node.Clock.TryNow(pass.Group, now, out var time))
        {
            Queue(pass, now + EveryMs);
        }
        else if (TryPlan(pass, () => ReadPage(pass, time, now), output, out var page))
        {
            page.Commands.ForEach(command => Propose(pass, command, now, output));
            pass.From = page.Next;
            Queue(pass, page.Next is null ? Cadence.Next(now, time, EveryMs) : now + (PageMs * Led.Count));
        }
    }

    private static bool MayHaveStuckLanes(ApplyContext vnode) => vnode.Jobs.Lanes.Waits.Count > 0
        && (vnode.Fences.HasSeenDeletion || vnode.Jobs.Lanes.Clock.Rewind != CommandNumber.None);

    /// <returns>The start of the next page, or null at the end of the pass; and the commands that free lanes.</returns>
    private (byte[]? Next, List<JobCommand> Commands) ReadPage(Pass pass, UnixMs time, MonoMs now)
    {
        var vnode = pass.Jobs.VNode;
        var entries = new List<(long Rank, JobKey Lane)>();
        var next = vnode.Jobs.Lanes.Waits.ReadPage(pass.From, RowsPerPage, entries);
        var commands = new List<JobCommand>();
        for (var i = 0; i < entries.Count; i++)
        {
            var (since, key) = entries[i];
            if (since > time.Value)
            {
                return (null, commands);
            }

            if (i == LanesPerPage)
            {
                return (LaneKeys.Queued(LaneKeys.Waits, since, key), commands);
            }

            if (vnode.Jobs.Lanes.Peek(key) is { } lane && Free(vnode, lane, time, now) is { } command)
            {
                commands.Add(command);
            }
        }

        return (next, commands);
    }

    /// <returns>The command that frees one place; null if all holders deserve theirs.</returns>
    private JobCommand? Free(ApplyContext vnode, LaneRow lane, UnixMs time, MonoMs now)
    {
        foreach (var holder in lane.Holders.FindAll(holder => !vnode.Jobs.IsClaimed(holder.Position.Job)))
        {
            if (WrongTimes.IsLeftAhead(holder, time))
            {
                // Any command that visits the lane takes the place away.
                return new RewindLanes { Time = time, Lanes = [lane.Key] };
            }

            var job = holder.Position.Job;
            if (Node.Gate.IsConfirmed(now) && vnode.Probe.HasJob(job) && vnode.Jobs.Find(job) is { } row
                && row.TriggerTime <= time && row.Due > time && EndWithoutRoute(holder, row, time) is { } end)
            {
                return end;
            }
        }

        return null;
    }

    /// <returns>Null unless the routes prove that the job's route was deleted.</returns>
    private EndJobWithoutRoute? EndWithoutRoute(in LaneHolder holder, JobRow row, UnixMs time)
    {
        var end = new EndJobWithoutRoute { Time = time, Key = holder.Position.Job, Version = row.Version };
        if (!Node.Routes.TryGet(row.Route, out var route))
        {
            // A redriven job may be meant for a route that this node does not know yet, until it has had an attempt.
            var isRedriven = row.RouteRevision == RedriveJob.AnyRevision;
            var isProven = isRedriven ? holder.HasBegun : Node.Routes.Revision >= row.RouteRevision;
            return isProven ? end : null;
        }

        return row.RouteRevision < route.Created ? end with { RouteCreated = route.Created } : null;
    }

    internal sealed class Pass(GroupReplica replica) : VNodeWork(replica, new RowWait(FetchPriority.Bulk))
    {
        /// <summary>Null before the first page.</summary>
        public byte[]? From { get; set; }
    }
}
