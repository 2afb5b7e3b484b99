using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Triggering.Due;

/// <summary>Moves the due jobs of a blocked route from the due index to the route's backlog. Scans for other routes
/// then skip them, and the due floor can advance. The jobs return in due order once the route can send.</summary>
internal sealed class Backlogs(TriggerContext context, TurnBuffer buffer, RouteQueues queues, WaitingJobs waiting)
{
    /// <summary>If a route has backlogs in more groups, their pages are smaller.</summary>
    private const int FullPagesMax = 64;

    /// <summary>While older jobs fail, this many of the newest untried jobs stay in memory to overtake them.</summary>
    private const int OvertakersKept = 128;

    private readonly List<int> _leaving = [];

    private TriggerOptions Options => context.Options;

    /// <summary>Called after a committed command has moved a job to its route's backlog.</summary>
    public void OnSpilled(LedGroup group, in DueJob job)
    {
        group.Scans.OnSpilled(job.Key, job.Version);
        if (waiting.TryFind(group, job.Key, out var id))
        {
            if (waiting[id].InBacklog && waiting[id].Version == job.Version)
            {
                return;
            }

            waiting.Remove(id);
        }

        Add(queues.Of(job.Route), group, new DuePosition(job.Due, job.Key));
    }

    /// <summary>Records that a backlog has unread jobs at or after a position.</summary>
    public void Add(RouteQueue queue, LedGroup group, DuePosition place)
    {
        var backlog = queue.FindBacklog(group);
        if (backlog is null)
        {
            backlog = new GroupBacklog(queue.Key, group, place);
            queue.Backlogs.Add(backlog);
        }

        backlog.Cursor.Lower(place.Due, place.Key);
        backlog.FiledCount++;
        queues.OnSupplied(queue);
    }

    public void Activate(LedGroup group)
    {
        foreach (var queue in queues.All)
        {
            if (queue.FindBacklog(group) is not null)
            {
                queues.Activate(queue);
            }
        }
    }

    public void RemoveAll(LedGroup group)
    {
        foreach (var queue in queues.All)
        {
            queue.Backlogs.RemoveAll(backlog => backlog.Group == group);
        }
    }

    /// <summary>Returns whether the route's next job is in a backlog. If memory is full, queued jobs go
    /// first.</summary>
    public bool MustRead(RouteQueue queue)
    {
        if (queue.Backlogs.Count == 0 || queue.OldestUnread() is not { } oldest)
        {
            return false;
        }

        if (queue.Choice.WaitsForFailingLanes(context.LedCount))
        {
            return queue.Jobs.Count < Options.RouteQueueKeep && !waiting.IsFull;
        }

        // Only first attempts count as new. Retries could keep the backlog waiting for ever.
        var hasNew = queue.PrefersNew && queue.Jobs.HasUntried;
        var isOlder = queue.Jobs.Count == 0 || (!hasNew && oldest < waiting[queue.Jobs.Min.Id].Due);
        return isOlder && (queue.Jobs.Count == 0 || !waiting.IsFull);
    }

    /// <summary>Requests the oldest jobs of each group's backlog. The route is activated when they arrive.</summary>
    /// <remarks>For a long queue, only the backlogs that delay it are read. The others would fill the memory.
    /// </remarks>
    public void Read(RouteQueue queue)
    {
        queue.BlockedSince = null;
        queues.Block(queue, Options.BlockedRetryMs);
        var isLong = queue.Jobs.Count > Options.RouteQueueKeep;
        foreach (var backlog in queue.Backlogs)
        {
            var isAhead = isLong && backlog.Cursor.Position.Due >= waiting[queue.Jobs.Min.Id].Due;
            if (queue.IsOpen(backlog) && !isAhead && !backlog.Cursor.IsScanning)
            {
                ReadPage(queue, backlog);
            }
        }
    }

    /// <summary>Moves jobs from the end of a queue to the backlogs, if the route is blocked, its overflow is late, or
    /// memory is short.</summary>
    /// <returns>Whether more jobs should follow soon.</returns>
    public bool Spill(RouteQueue queue)
    {
        var keep = CountToKeep(queue);
        if (queue.Jobs.Count <= keep || !context.Routes.TryGet(queue.Key, out _))
        {
            return false;
        }

        // A new leader must scan past an overflow, so even that of a paused route may not stay for long.
        var isUrgent = queue.WaitsFor != LateReason.Paused || queue.OverflowLateMs >= Options.RefileOverflowAfterMs;
        var room = Math.Min(buffer.MaintenanceLeft, waiting.RoomToLeave(queue, isUrgent));
        if (room <= 0)
        {
            // Only a route that waits for its own commits tries again soon.
            return buffer.MaintenanceLeft > 0;
        }

        _leaving.Clear();
        var untriedLeft = queue.Window.Overtaking.IsOn ? Math.Min(keep, OvertakersKept) : 0;
        foreach (var queued in queue.Jobs.Reverse())
        {
            var isDone = _leaving.Count >= room || _leaving.Count >= queue.Jobs.Count - keep;
            if (isDone)
            {
                break;
            }

            if (queued.AttemptCount == 0 && untriedLeft > 0)
            {
                untriedLeft--;
            }
            else if (MaySpill(waiting[queued.Id]))
            {
                _leaving.Add(queued.Id);
            }
        }

        buffer.MaintenanceLeft -= _leaving.Count;
        _leaving.ForEach(Spill);
        return _leaving.Count > 0 && queue.Jobs.Count > keep;
    }

    /// <summary>Moves one job to its backlog, or else postpones it, so that later jobs can go first.</summary>
    /// <returns>False if the job must wait for a later turn.</returns>
    public bool TrySetAside(int id)
    {
        if (!MaySpill(waiting[id]))
        {
            waiting.Postpone(id, Options.BlockedRetryMs);
            return true;
        }

        if (buffer.MaintenanceLeft <= 0 || waiting.RoomToLeave(waiting[id].Queue) <= 0)
        {
            return false;
        }

        buffer.MaintenanceLeft--;
        Spill(id);
        return true;
    }

    private void ReadPage(RouteQueue queue, GroupBacklog backlog)
    {
        var rowsMax = Math.Clamp(Options.BacklogRows * FullPagesMax / queue.Backlogs.Count, 1, Options.BacklogRows);
        buffer.Scan(backlog.Group, backlog.Cursor, default, rowsMax, answer => OnScanned(queue, backlog, answer));
    }

    private void OnScanned(RouteQueue queue, GroupBacklog backlog, in ScanAnswer answer)
    {
        backlog.Cursor.TakeJobs(answer, waiting, job =>
        {
            if (!waiting.IsKnown(backlog.Group, job) && waiting.TrySupersede(backlog.Group, job))
            {
                waiting.Add(backlog.Group, job, inBacklog: true);
                backlog.FiledCount--;
            }
        });
        backlog.FiledCount = backlog.HasMore ? Math.Max(1, backlog.FiledCount) : 0;
        queues.Activate(queue);
    }

    /// <summary>A pause may last a long time, so a paused route keeps no jobs. A held or busy route will soon need its
    /// jobs, so it keeps a queue of the usual length unless memory is short.</summary>
    private int CountToKeep(RouteQueue queue)
    {
        var isBlocked = context.Now - (queue.BlockedSince ?? context.Now) >= Options.RefileAfterMs;

        // Workers are often away for a moment, as in a deployment. That is not worth writing each of their jobs again.
        if (isBlocked && (queue.WaitsFor != LateReason.NoWorker || waiting.IsMemoryShort))
        {
            return waiting.IsMemoryShort || queue.WaitsFor == LateReason.Paused ? 0 : Options.RouteQueueKeep;
        }

        // An overflow keeps the due floor from advancing, and hides the newer jobs that follow it.
        var lateMsMax = queue.PrefersNew ? Options.RefileAfterMs : Options.RefileOverflowAfterMs;
        if (queue.OverflowLateMs >= (queue.Window.Overtaking.IsOn ? 0 : lateMsMax))
        {
            return Options.RouteQueueKeep;
        }

        var isSlow = queue.Jobs.Count > 0
            && context.Now - waiting[queue.Jobs.Min.Id].QueuedAt >= Options.RefileAfterMs;
        return waiting.IsMemoryShort && isSlow ? Options.RouteQueueKeep : int.MaxValue;
    }

    /// <summary>Jobs with an expiry stay in memory while there is room, so that they expire on time.</summary>
    private bool MaySpill(in PendingJob job) =>
        job.Supersedes == CommandNumber.None
        && (job.ExpiresAt == default || waiting.IsMemoryShort || job.Queue.OverflowLateMs > 0);

    private void Spill(int id)
    {
        ref var job = ref waiting[id];
        if (job.InBacklog)
        {
            var (queue, group, place) = (job.Queue, job.Group, new DuePosition(job.Due, job.Key));
            waiting.Remove(id);
            Add(queue, group, place);
            return;
        }

        context.Counters.JobsRefiled++;
        buffer.Post(job, new RefileJob
        {
            Time = job.Group.Clock.Now,
            Key = job.Key,
            Version = job.Version,
            ToBacklog = true,
        });
        waiting.AwaitRemoval(id);
    }
}
