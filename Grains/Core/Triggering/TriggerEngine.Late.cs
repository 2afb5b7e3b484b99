using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <content>Which due jobs are not sent yet, and why.</content>
public sealed partial class TriggerEngine
{
    /// <summary>From when a due job counts as late, in ms.</summary>
    internal const int LateAfterMs = 1_000;

    /// <summary>Counts the late jobs. Costs a step for each route with jobs, and for each job of a vnode that can claim
    /// nothing.</summary>
    public LateJobs FindLate()
    {
        var late = new LateJobs();
        var isConfirmed = _gate.IsConfirmed(_now);
        foreach (var queue in _queueList)
        {
            if (queue.Window.IsHeld)
            {
                late.AddHeld(new HeldRoute(queue.Key, queue.LastError, queue.LastStatus));
            }

            AddQueued(late, queue, isConfirmed ? ReasonOf(queue) : LateReason.RoutesUnconfirmed);
        }

        foreach (var group in _led.Values)
        {
            AddProposed(late, group);
            AddPostponed(late, group);
        }

        return late;
    }

    /// <summary>Returns when the newest job was sent that a route's recipient accepted from this node; the epoch if it
    /// accepted none since the route last changed.</summary>
    public UnixMs AcceptedSentAt(RouteKey route) =>
        _queues.TryGetValue(route, out var queue) ? queue.Window.AcceptedSentAt : default;

    private LateReason ReasonOf(RouteQueue queue)
    {
        if (!queue.IsActive)
        {
            return queue.WaitsFor;
        }

        if (!queue.Database.IsFull(queue.IsSlow))
        {
            return LateReason.None;
        }

        // A database without claims is kept waiting by those of others.
        return _shares.IsFull || queue.Database.ClaimCount == 0 ? LateReason.NodeFull : LateReason.DatabaseShare;
    }

    private void AddQueued(LateJobs late, RouteQueue queue, LateReason reason)
    {
        if (queue.Jobs.Count > 0)
        {
            var lateMs = Math.Max(LateMsOf(queue.Jobs.Min.Id), LateMsOf(queue.Jobs.Max.Id));
            late.Add(reason, queue.Jobs.Count, lateMs);
        }

        foreach (var overflow in queue.Overflows.Values)
        {
            late.Add(reason, overflow.DueCount, overflow.LateMs);
        }

        foreach (var backlog in queue.Backlogs)
        {
            if (backlog.HasMore)
            {
                var due = backlog.Cursor.Position.Due;
                var lateMs = due == default ? LateAfterMs : backlog.Group.Clock.Now - due;
                late.Add(reason, Math.Max(1, backlog.FiledCount), lateMs);
            }
        }
    }

    private long LateMsOf(int id)
    {
        ref var job = ref _pending[id];
        return job.Group.Clock.Now - job.Due;
    }

    /// <summary>Claims that the log has not committed.</summary>
    private void AddProposed(LateJobs late, LedGroup group)
    {
        foreach (var claim in group.Claims)
        {
            if (claim.Stage == ClaimStage.Proposed)
            {
                late.Add(LateReason.Log, 1, _now + _options.SendWithinMs - claim.SendDeadline);
            }
        }
    }

    /// <summary>Jobs that are not in a queue, since their vnode can claim nothing at the moment.</summary>
    private void AddPostponed(LateJobs late, LedGroup group)
    {
        var reason = group switch
        {
            { Clock.IsValid: false } => LateReason.Clock,
            { HeldUntil: not null } => LateReason.Log,
            _ => LateReason.None,
        };
        if (reason == LateReason.None)
        {
            return;
        }

        var now = group.Clock.Now + (_now - group.Clock.ReadAt);
        for (var id = group.FirstPending; id != PendingJobs.None; id = _pending[id].GroupNext)
        {
            if (!_pending[id].IsQueued)
            {
                late.Add(reason, 1, now - _pending[id].Due);
            }
        }
    }
}
