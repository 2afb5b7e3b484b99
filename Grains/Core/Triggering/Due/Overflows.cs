using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering.Due;

/// <summary>Limits each route to a share of the memory for waiting jobs. The route's other jobs are its overflow: they
/// stay in the due index, and the route reads them with separate cursors when it has room. So a million jobs of one
/// route neither fill the memory nor keep the window from reaching later jobs. Unlike a backlog, an overflow needs no
/// writes.</summary>
internal sealed class Overflows(TriggerContext context, TurnBuffer buffer, RouteQueues queues, WaitingJobs waiting)
{
    /// <summary>A route may use two shares for jobs that are due within this time. It reads this far ahead because its
    /// scan may first have to pass a burst of another route's jobs.</summary>
    private const int NearMs = 8_000;

    /// <summary>A route may use three shares for jobs that are due within this time.</summary>
    private const int ImminentMs = 200;

    /// <summary>A share is the free memory divided by this number, so it shrinks when many routes are busy (Choudhury
    /// and Hahne, "Dynamic queue length thresholds", 1998).</summary>
    private const int SharesOfFreeMemory = 64;

    private const int OverflowRows = 256;
    private const int OverflowRetryMs = 10;
    private readonly List<RouteQueue> _overflowing = [];
    private readonly List<GroupOverflow> _readable = [];
    private MonoMs _overflowAt = MonoMs.Never;

    public MonoMs NextDeadline => _overflowAt;

    private TriggerOptions Options => context.Options;

    /// <summary>An overflow scan also reads other routes' rows, so a minimum share keeps overflows rare.</summary>
    private int RouteShare => Math.Min(
        Options.RouteArmedMax,
        Math.Max(Options.RouteQueueKeep, (Options.ArmedMax - waiting.Count) / SharesOfFreeMemory));

    /// <summary>Adds a job of the due index to memory, or to its route's overflow.</summary>
    public void AddOrOverflow(LedGroup group, in DueJob job)
    {
        var queue = queues.Of(job.Route);
        var overflow = queue.Overflows.GetValueOrDefault(group);
        if (MayKeep(queue, overflow, job.Due - group.Clock.Now))
        {
            waiting.Add(group, job, inBacklog: false);
            return;
        }

        if (overflow is null || job.Due < overflow.FirstDue)
        {
            _overflowAt = context.Now;
        }

        if (overflow is null)
        {
            overflow = new GroupOverflow(queue, group, new DuePosition(job.Due, job.Key));
            queue.Overflows.Add(group, overflow);
            if (queue.Overflows.Count == 1)
            {
                _overflowing.Add(queue);
            }
        }

        overflow.Add(job);
    }

    public bool Contains(LedGroup group, in DueJob job) =>
        queues.Of(job.Route).Overflows.TryGetValue(group, out var overflow) && overflow.Contains(job);

    public void Run()
    {
        if (context.Now < _overflowAt)
        {
            return;
        }

        _overflowAt = MonoMs.Never;
        foreach (var queue in _overflowing)
        {
            ReadOverflows(queue);
            var untilNearMs = -queue.OverflowLateMs - (NearMs / 2);
            var waitMs = Math.Clamp(untilNearMs, OverflowRetryMs, Options.SweepMs);
            _overflowAt = MonoMs.Min(_overflowAt, context.Now + waitMs);
        }
    }

    public void RemoveAll(LedGroup group)
    {
        for (var index = _overflowing.Count - 1; index >= 0; index--)
        {
            Remove(_overflowing[index], group);
        }
    }

    private bool MayKeep(RouteQueue queue, GroupOverflow? overflow, long dueInMs)
    {
        if (overflow is not { LateMs: > 0 } || -dueInMs >= overflow.LateMs || queue.Jobs.Count == 0)
        {
            return RoomOf(queue, dueInMs) > 0;
        }

        // Older jobs wait on disk. A job overtakes them only if its route prefers new jobs; it then has an extra share.
        return queue.PrefersNew && RoomOf(queue, 0) + OverflowRows + RouteShare > 0;
    }

    /// <summary>Jobs that are due sooner get more room, so later jobs of the same route cannot delay them.</summary>
    private int RoomOf(RouteQueue queue, long dueInMs)
    {
        var shares = dueInMs switch { <= ImminentMs => 3, <= NearMs => 2, _ => 1 };

        // Jobs that may overtake need room beside the failing ones, of which a route keeps a full queue in memory.
        var share = queue.Window.Overtaking.IsOn ? Math.Max(RouteShare, Options.RouteQueueKeep) : RouteShare;
        return (shares * share) - queue.PendingCount;
    }

    /// <summary>Reads a page from as many groups as the route has room for, oldest jobs first.</summary>
    private void ReadOverflows(RouteQueue queue)
    {
        var aheadMs = RoomOf(queue, NearMs) > 0 ? NearMs : ImminentMs;
        var isCrowded = waiting.QueuedCount > Options.QueuedMax / 2 && queue.Jobs.Count > Options.RouteQueueKeep;
        var scanCount = FindReadable(queue, aheadMs);
        foreach (var overflow in _readable)
        {
            // Jobs of a group that cannot claim may fill the share. They must not stop the other groups.
            var isStarving = queue.Jobs.Count == 0 && overflow.LateMs > 0 && scanCount == 0;
            var hasRoom = !isCrowded && RoomOf(queue, aheadMs) > scanCount * OverflowRows;
            if (!(hasRoom || isStarving) || waiting.IsFull)
            {
                return;
            }

            var to = UnixMs.Min(overflow.Group.Clock.Now + aheadMs, overflow.LastDue + 1);
            buffer.Scan(overflow.Group, overflow.Cursor, to, OverflowRows, answer => OnScanned(overflow, answer));
            scanCount++;
        }
    }

    private void OnScanned(GroupOverflow overflow, in ScanAnswer answer)
    {
        overflow.Cursor.TakeJobs(answer, waiting, job =>
        {
            if (job.Route == overflow.Queue.Key && waiting.TryAdopt(overflow.Group, job))
            {
                waiting.Add(overflow.Group, job, inBacklog: false);
                overflow.Count--;
            }
        });
        _overflowAt = context.Now;
        if (overflow.FirstDue > overflow.LastDue)
        {
            Remove(overflow.Queue, overflow.Group);
        }
    }

    /// <returns>The number of the route's scans in progress.</returns>
    private int FindReadable(RouteQueue queue, int aheadMs)
    {
        var scanCount = 0;
        _readable.Clear();
        foreach (var (group, overflow) in queue.Overflows)
        {
            if (overflow.Cursor.IsScanning)
            {
                scanCount++;
            }
            else if (group.RetryAt is null && group.Clock.IsValid && overflow.LateMs >= -aheadMs / 2)
            {
                _readable.Add(overflow);
            }
        }

        _readable.Sort(static (a, b) => (a.FirstDue, a.Group.Id.Value).CompareTo((b.FirstDue, b.Group.Id.Value)));
        return scanCount;
    }

    private void Remove(RouteQueue queue, LedGroup group)
    {
        queue.Overflows.Remove(group);
        if (queue.Overflows.Count == 0)
        {
            _overflowing.Remove(queue);
        }
    }
}
