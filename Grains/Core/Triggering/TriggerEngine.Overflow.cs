using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <content>
/// Each route has a share of the memory for waiting jobs. Its other jobs are its overflow: they stay in the due index,
/// and the route reads them with its own cursors when it has room. So a million jobs of one route neither fill the
/// memory nor keep the window from reaching the jobs behind them. Unlike a backlog, an overflow writes nothing.
/// </content>
public sealed partial class TriggerEngine
{
    /// <summary>A route may use two shares for jobs that are due within this time. It reads so far ahead, because
    /// the herd of another route may be in the way.</summary>
    private const int NearMs = 8_000;

    /// <summary>A route may use three shares for jobs that are due within this time.</summary>
    private const int ImminentMs = 200;

    /// <summary>A share is this part of the free memory, so it shrinks when many routes are busy (Choudhury and Hahne,
    /// "Dynamic queue length thresholds", 1998).</summary>
    private const int SharesOfFreeMemory = 64;

    private const int OverflowRows = 256;
    private const int OverflowRetryMs = 10;

    private readonly List<RouteQueue> _overflowing = [];
    private readonly Dictionary<long, GroupOverflow> _overflowScans = [];
    private readonly List<GroupOverflow> _readable = [];
    private MonoMs _overflowAt = new(long.MaxValue);

    /// <summary>Each overflow reads the rows of other routes too. A minimum share keeps overflows few.</summary>
    private int RouteShare => Math.Min(
        _options.RouteArmedMax,
        Math.Max(_options.RouteQueueKeep, (_options.ArmedMax - _pending.Count) / SharesOfFreeMemory));

    /// <summary>Takes a job of the due index into memory, or adds it to its route's overflow.</summary>
    private void AddOrOverflow(LedGroup group, in DueJob job)
    {
        var queue = QueueOf(job.Route);
        var overflow = queue.Overflows.GetValueOrDefault(group);
        if (MayKeep(queue, overflow, job.Due - group.Clock.Now))
        {
            AddPending(group, job, inBacklog: false);
            return;
        }

        if (overflow is null || job.Due < overflow.FirstDue)
        {
            _overflowAt = _now;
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

    private bool MayKeep(RouteQueue queue, GroupOverflow? overflow, long dueInMs)
    {
        if (overflow is not { LateMs: > 0 } || -dueInMs >= overflow.LateMs || queue.Jobs.Count == 0)
        {
            return RoomOf(queue, dueInMs) > 0;
        }

        // Older jobs wait on disk. A job passes them only if its route prefers new jobs, and then has an extra share.
        return queue.PrefersNew && RoomOf(queue, 0) + OverflowRows + RouteShare > 0;
    }

    /// <summary>Jobs that are due sooner get more room, so later jobs of the same route cannot delay them.</summary>
    private int RoomOf(RouteQueue queue, long dueInMs)
    {
        var shares = dueInMs switch { <= ImminentMs => 3, <= NearMs => 2, _ => 1 };
        return (shares * RouteShare) - queue.PendingCount;
    }

    private bool IsInOverflow(LedGroup group, in DueJob job) =>
        QueueOf(job.Route).Overflows.TryGetValue(group, out var overflow) && overflow.Contains(job);

    private void RunOverflows()
    {
        if (_now < _overflowAt)
        {
            return;
        }

        _overflowAt = new MonoMs(long.MaxValue);
        foreach (var queue in _overflowing)
        {
            ReadOverflows(queue);
            var untilNearMs = -queue.OverflowLateMs - (NearMs / 2);
            var waitMs = Math.Clamp(untilNearMs, OverflowRetryMs, _options.SweepMs);
            _overflowAt = Earlier(_overflowAt, _now + waitMs);
        }
    }

    /// <summary>Reads a page from as many groups as the route has room for, oldest jobs first.</summary>
    private void ReadOverflows(RouteQueue queue)
    {
        var aheadMs = RoomOf(queue, NearMs) > 0 ? NearMs : ImminentMs;
        var isCrowded = _queuedCount > _options.QueuedMax / 2 && queue.Jobs.Count > _options.RouteQueueKeep;
        var scanCount = FindReadable(queue, aheadMs);
        foreach (var overflow in _readable)
        {
            // Jobs of a group that cannot claim may fill the share. They must not stop the other groups.
            var isStarving = queue.Jobs.Count == 0 && overflow.LateMs > 0 && scanCount == 0;
            var hasRoom = !isCrowded && RoomOf(queue, aheadMs) > scanCount * OverflowRows;
            if (!(hasRoom || isStarving) || _pending.Count >= _options.ArmedMax)
            {
                return;
            }

            var (group, cursor) = (overflow.Group, overflow.Cursor);
            var to = new UnixMs(Math.Min(group.Clock.Now.Value + aheadMs, overflow.LastDue.Value + 1));
            cursor.BeginScan(++_ids, to, _now);
            _overflowScans.Add(cursor.ScanId, overflow);
            Scan(group, new ScanRequest(group.Id, _ids, ScanKind.Due, default, cursor.Position, to, OverflowRows));
            scanCount++;
        }
    }

    /// <returns>The number of the route's scans that are under way.</returns>
    private int FindReadable(RouteQueue queue, int aheadMs)
    {
        var scanCount = 0;
        _readable.Clear();
        foreach (var (group, overflow) in queue.Overflows)
        {
            var cursor = overflow.Cursor;
            if (cursor.ScanId != 0 && _now - cursor.ScanSince >= _options.ScanLostMs)
            {
                _overflowScans.Remove(cursor.ScanId);
                cursor.GiveUpScan();
                EndScan(group);
            }

            scanCount += cursor.ScanId == 0 ? 0 : 1;
            if (cursor.ScanId == 0 && group.HeldUntil is null && group.Clock.IsValid && overflow.LateMs >= -aheadMs / 2)
            {
                _readable.Add(overflow);
            }
        }

        _readable.Sort(static (a, b) => (a.FirstDue, a.Group.Id.Value).CompareTo((b.FirstDue, b.Group.Id.Value)));
        return scanCount;
    }

    private void OnOverflowScanned(GroupOverflow overflow, in ScanAnswer answer)
    {
        var next = answer.Next;
        foreach (var job in answer.Jobs)
        {
            if (_pending.Count >= _options.ArmedMax)
            {
                next = new DuePosition(job.Due, job.Key);
                break;
            }

            if (job.Route == overflow.Queue.Key && !IsKnown(overflow.Group, job) && Supersede(overflow.Group, job))
            {
                AddPending(overflow.Group, job, inBacklog: false);
                overflow.Count--;
            }
        }

        overflow.Cursor.EndScan(next);
        _overflowAt = _now;
        if (overflow.FirstDue > overflow.LastDue)
        {
            DropOverflow(overflow.Queue, overflow.Group);
        }
    }

    private void DropOverflows(LedGroup group)
    {
        for (var index = _overflowing.Count - 1; index >= 0; index--)
        {
            DropOverflow(_overflowing[index], group);
        }
    }

    private void DropOverflow(RouteQueue queue, LedGroup group)
    {
        if (queue.Overflows.Remove(group, out var overflow))
        {
            _overflowScans.Remove(overflow.Cursor.ScanId);
        }

        if (queue.Overflows.Count == 0)
        {
            _overflowing.Remove(queue);
        }
    }
}
