using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Node;

/// <summary>Measures how long due jobs have waited for a place in their lanes, in the vnodes that this node leads.
/// </summary>
/// <remarks>A lane whose first job waits for its route to open is not blocked. So the oldest entry of the index is not
/// enough: a pass reads the lanes in the order of their waits, until no later one can have waited longer.</remarks>
internal sealed class BlockedLanes(NodeContext node) : VNodeDuty<BlockedLanes.Pass>(node)
{
    /// <summary>The time between two pages of one vnode, in ms.</summary>
    private const int EveryMs = 1_000;

    private const int LanesPerPage = 16;
    private const int RowsPerPage = 256;

    private MonoMs _nextAt = MonoMs.Never;

    /// <summary>The longest wait that the last passes have found, in ms.</summary>
    public long LongestWaitMs
    {
        get
        {
            var longestMs = 0L;
            foreach (var pass in Led.Values)
            {
                longestMs = Math.Max(longestMs, pass.ResultMs);
            }

            return longestMs;
        }
    }

    public override MonoMs NextDeadline(MonoMs now) => MonoMs.Min(base.NextDeadline(now), Node.CheckDeadline(_nextAt));

    public override void Advance(MonoMs now, NodeOutput output)
    {
        if (_nextAt <= now && QueuedCount == 0)
        {
            _nextAt = Led.Count > 0 ? now + EveryMs : MonoMs.Never;
            foreach (var pass in Led.Values)
            {
                Queue(pass, now);
            }
        }

        base.Advance(now, output);
    }

    protected override Pass? TryBegin(GroupReplica replica, JobStateMachine jobs, MonoMs now)
    {
        if (jobs.VNode.Jobs.Lanes.Waits.Count == 0)
        {
            return null;
        }

        _nextAt = MonoMs.Min(_nextAt, now + EveryMs);
        return new Pass(replica);
    }

    protected override void Step(Pass pass, MonoMs now, NodeOutput output)
    {
        if (pass.Jobs.VNode.Jobs.Lanes.Waits.Count == 0)
        {
            End(pass.Group);
        }
        else if (Node.Clock.TryNow(pass.Group, now, out var time)
            && TryPlan(pass, () => ReadPage(pass, time), output, out var page))
        {
            pass.From = page.Next;
            pass.ResultMs = page.Next is null ? page.LongestMs : Math.Max(pass.ResultMs, page.LongestMs);
            pass.LongestMs = page.Next is null ? 0 : page.LongestMs;
        }
    }

    /// <returns>The start of the next page, or null at the end of the pass; and the longest wait so far.</returns>
    private (byte[]? Next, long LongestMs) ReadPage(Pass pass, UnixMs time)
    {
        var entries = new List<(long Rank, JobKey Lane)>();
        var next = pass.Jobs.VNode.Jobs.Lanes.Waits.ReadPage(pass.From, RowsPerPage, entries);
        var longestMs = pass.LongestMs;
        for (var i = 0; i < entries.Count; i++)
        {
            var (since, lane) = entries[i];
            var isEnd = time.Value - since <= longestMs;
            if (isEnd || i == LanesPerPage)
            {
                next = isEnd ? null : LaneKeys.Queued(LaneKeys.Waits, since, lane);
                break;
            }

            longestMs = Math.Max(longestMs, WaitMsOf(pass.Jobs.VNode, lane, new UnixMs(since), time));
        }

        return (next, longestMs);
    }

    private long WaitMsOf(ApplyContext vnode, JobKey lane, UnixMs since, UnixMs time)
    {
        var row = vnode.Jobs.Lanes.Peek(lane) is { Holders: [{ Position.Job: var job }, ..] } && vnode.Probe.HasJob(job)
            ? vnode.Jobs.Find(job)
            : null;
        if (row is null || !Node.Routes.TryGet(row.Route, out var route)
            || Node.Routes.OpeningTimesOf(route)?.At(time) is not { } period)
        {
            return time - since;
        }

        return period.IsOpen ? Math.Min(time - since, time - period.Start) : 0;
    }

    internal sealed class Pass(GroupReplica replica) : VNodeWork(replica, new RowWait(FetchPriority.Bulk))
    {
        /// <summary>Null before the first page.</summary>
        public byte[]? From { get; set; }

        public long LongestMs { get; set; }

        public long ResultMs { get; set; }
    }
}
