using TimeMachine.Core.Triggering.Due;

namespace TimeMachine.Core.Triggering;

/// <summary>Counts the due jobs that have not been sent, by the reason for their delay.</summary>
internal sealed class LateJobCounter(TriggerContext context, LedGroups groups, RouteQueues queues, WaitingJobs waiting)
{
    private TriggerOptions Options => context.Options;

    public LateJobs Count()
    {
        var late = new LateJobs();
        var isConfirmed = context.Gate.IsConfirmed(context.Now);
        foreach (var queue in queues.All)
        {
            if (queue.Window.IsHeld)
            {
                late.AddHeld(new HeldRoute(queue.Key, queue.LastError, queue.LastStatus));
            }

            // The jobs of a route that was blocked before would wait with confirmed routes too.
            var isBlocked = queue.BlockedSince is not null && queue.WaitsFor != LateReason.None;
            var unconfirmed = isBlocked ? queue.WaitsFor : LateReason.RoutesUnconfirmed;
            AddQueued(late, queue, isConfirmed ? ReasonOf(queue) : unconfirmed);
        }

        foreach (var group in groups.All)
        {
            AddProposed(late, group);
            AddPostponed(late, group);
        }

        return late;
    }

    private LateReason ReasonOf(RouteQueue queue)
    {
        if (!queue.IsActive || !queue.Database.IsFull(queue.Pool))
        {
            // A pull route is active for a moment after each grant. Its backlog is still not this node's fault.
            var reason = queue.IsActive ? LateReason.None : queue.WaitsFor;
            return reason == LateReason.None && queue.IsPull ? LateReason.NoWorker : reason;
        }

        // If a database has no claims and no room, other databases are using the node's claims.
        var claims = queue.Database.Claims;
        var isNodeFull = queue.IsPull ? claims.Leased == 0 : queues.Shares.IsFull || claims.Total == 0;
        return isNodeFull ? LateReason.NodeFull : LateReason.DatabaseShare;
    }

    private void AddQueued(LateJobs late, RouteQueue queue, LateReason reason)
    {
        if (queue.Jobs.Count > 0)
        {
            var lateMs = Math.Max(LateMsOf(queue.Jobs.Min.Id), LateMsOf(queue.Jobs.Max.Id));
            Add(late, queue, BlameFor(reason, queue, waiting[queue.Jobs.Min.Id].Group), queue.Jobs.Count, lateMs);
        }

        foreach (var overflow in queue.Overflows.Values)
        {
            var blame = WithSlowRead(BlameFor(reason, queue, overflow.Group), overflow.Cursor);
            Add(late, queue, blame, overflow.DueCount, overflow.LateMs);
        }

        foreach (var backlog in queue.Backlogs)
        {
            if (backlog.HasMore)
            {
                var unreadDue = backlog.KnownSince - LateJobs.LateAfterMs;
                var due = backlog.Cursor.Position.Due;
                var lateMs = backlog.Group.Clock.Now - (due == default ? unreadDue : due);
                var isFull = reason == LateReason.NoWorker && queue.FullVNodes.Contains(backlog.Group.Id);
                var blame = BlameFor(isFull ? LateReason.DatabaseShare : reason, queue, backlog.Group);
                Add(late, queue, WithSlowRead(blame, backlog.Cursor), Math.Max(1, backlog.FiledCount), lateMs);
            }
        }
    }

    /// <summary>The jobs of a closed route are not late. After an opening, lateness counts from there.</summary>
    private void Add(LateJobs late, RouteQueue queue, Blame blame, long count, long lateMs)
    {
        var (reason, delayMsMax) = blame;
        if (queue.Hours is not { IsZoneKnown: true } hours)
        {
            late.Add(queue.Key, reason, count, lateMs, delayMsMax);
        }
        else if (hours.At(context.DueNow) is { IsOpen: true } open)
        {
            late.Add(queue.Key, reason, count, Math.Min(lateMs, context.DueNow - open.Start), delayMsMax);
        }
    }

    /// <summary>Limits this node's share of a job's lateness, which may include a pause or another leader's term.
    /// Less than a second always counts, because it may come from a slow turn.</summary>
    private Blame BlameFor(LateReason reason, RouteQueue queue, LedGroup group)
    {
        var ownMs = reason switch
        {
            LateReason.None => Math.Min(context.Now - queue.UnblockedAt, context.Now - group.LedSince),
            LateReason.Log => context.Now - group.RefusedSince,
            _ => long.MaxValue,
        };
        return new Blame(reason, Math.Max(ownMs, LateJobs.LateAfterMs - 1));
    }

    /// <summary>A slow read is this node's delay, whatever the route's other jobs wait for.</summary>
    private Blame WithSlowRead(Blame usual, ScanCursor cursor)
    {
        var readMs = cursor.UnansweredMs(context.Now);
        var isCounted = LateJobs.IsOfNode(usual.Reason) && usual.DelayMsMax >= readMs;
        return readMs < LateJobs.LateAfterMs || isCounted ? usual : new Blame(LateReason.None, readMs);
    }

    private long LateMsOf(int id)
    {
        ref var job = ref waiting[id];
        return job.Group.Clock.Now - job.Due;
    }

    /// <summary>Adds the claims that the log has not committed.</summary>
    private void AddProposed(LateJobs late, LedGroup group)
    {
        foreach (var claim in group.Claims)
        {
            if (claim.Stage == ClaimStage.Proposed)
            {
                late.Add(LateReason.Log, 1, context.Now + Options.SendWithinMs - claim.SendDeadline);
            }
        }
    }

    /// <summary>Adds the jobs that are in no queue, because their vnode cannot claim at the moment.</summary>
    private void AddPostponed(LateJobs late, LedGroup group)
    {
        var reason = group switch
        {
            { Clock.IsValid: false } => LateReason.Clock,
            { RetryAt: not null } => LateReason.Log,
            _ => LateReason.None,
        };
        if (reason == LateReason.None)
        {
            return;
        }

        var now = group.Clock.Now + (context.Now - group.Clock.ReadAt);
        for (var id = group.FirstPending; id != PendingJobs.None; id = waiting[id].GroupNext)
        {
            if (!waiting[id].IsQueued)
            {
                var queue = waiting[id].Queue;
                Add(late, queue, BlameFor(reason, queue, group), 1, now - waiting[id].Due);
            }
        }
    }

    /// <summary>Why jobs are late, and how much of their lateness may count against this node.</summary>
    private readonly record struct Blame(LateReason Reason, long DelayMsMax);
}
