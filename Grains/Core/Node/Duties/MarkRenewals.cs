using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <summary>Passes over the lanes of a led vnode twice in <see cref="ScrubOptions.CopyMs"/>, and proposes what
/// <see cref="LaneMarks"/> plans. So an erasure reaches the ids in lanes that do not move.</summary>
internal sealed class MarkRenewals(NodeContext node) : VNodeDuty<MarkRenewals.Pass>(node)
{
    /// <summary>The pause while the vnode has entries to apply, or the time is unknown, in ms.</summary>
    private const int RetryMs = 50;

    private readonly CommandBatch _batch = new();

    protected override Pass? TryBegin(GroupReplica replica, JobStateMachine jobs, MonoMs now)
    {
        if (jobs.ParkedCount == 0)
        {
            return null;
        }

        // A new leader does not know when the last pass was.
        var pass = new Pass(replica);
        Queue(pass, now + Node.Options.Trigger.FinishedFloorEveryMs);
        return pass;
    }

    protected override void Step(Pass pass, MonoMs now, NodeOutput output)
    {
        if (pass.Jobs.ParkedCount == 0)
        {
            End(pass.Group);
        }
        else if (!Node.Clock.TryNow(pass.Group, now, out var time))
        {
            Queue(pass, now + RetryMs);
        }
        else if (TryPlan(pass, () => ReadPage(pass, time), output, out var page))
        {
            Continue(pass, page, now);
        }
    }

    /// <summary>A page ends with the first lane that needs a renewal.</summary>
    private static Page ReadPage(Pass pass, UnixMs time)
    {
        var vnode = pass.Jobs.VNode;
        var rows = new List<StoredRow>();
        var rowsMax = vnode.Probe.AheadCount;
        byte[] from = pass.From ?? [RowSpace.Lanes];
        byte[] end = [RowSpace.Lanes + 1];
        if (vnode.Jobs.Probe.HasPage(from, end, rowsMax))
        {
            vnode.Store.Scan(from, end, rowsMax, rows);
        }

        foreach (var row in rows.FindAll(static row => !row.IsDeleted))
        {
            var lane = LaneRow.Decode(RowKeys.JobOf(row.Key.Span[1..]), row.Value.Span);
            if (LaneMarks.PlanRenewal(pass.Jobs, lane, time) is { } renewal)
            {
                return new Page([.. row.Key.Span, 0], renewal);
            }
        }

        return new Page(rows.Count == rowsMax ? [.. rows[^1].Key.Span, 0] : null, Renewal: null);
    }

    private void Continue(Pass pass, Page page, MonoMs now)
    {
        if (page.Renewal is { } renewal && !TryProposeNext(pass, renewal, now))
        {
            Queue(pass, now + RetryMs);
            return;
        }

        pass.From = page.Next;
        Queue(pass, page.Next is null ? now + (Node.Options.Scrub.CopyMs / 2) : now);
    }

    private bool TryProposeNext(Pass pass, List<JobCommand> commands, MonoMs now)
    {
        if (Node.Engine.Find(pass.Group)!.Log.LastIndex != pass.Jobs.Applied)
        {
            return false;
        }

        _batch.Clear();
        var isWhole = commands.TrueForAll(_batch.TryAdd);
        Invariant.Require(isWhole);
        return TryProposeEntry(pass, _batch.Payload, now);
    }

    private readonly record struct Page(byte[]? Next, List<JobCommand>? Renewal);

    internal sealed class Pass(GroupReplica replica) : VNodeWork(replica, new RowWait(FetchPriority.Bulk))
    {
        /// <summary>Null before the first page.</summary>
        public byte[]? From { get; set; }
    }
}
