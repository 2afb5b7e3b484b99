using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs;

/// <summary>Reads all rows of a vnode, checks that they agree with each other, and adds up their hashes.</summary>
internal sealed class RowAudit(ApplyContext vnode)
{
    private JobTable Jobs => vnode.Jobs;

    private IRowStore Store => vnode.Store;

    /// <exception cref="InvariantViolationException">An index does not match the rows.</exception>
    public UInt128 Run()
    {
        Jobs.Finished.Done.Audit();
        Jobs.Finished.Kept.Audit();
        var sum = RecomputeScheduleHash() + vnode.Operations.Hash;
        var waitingCount = 0L;
        var laneMemberCount = 0L;
        var armedCount = 0L;
        var inDoubtCount = 0L;
        foreach (var stored in AllRows(RowSpace.Jobs))
        {
            var key = KeyOf(stored);
            var isWaiting = JobPlace.TryRead(stored.Value.Span, out var place);
            var value = isWaiting ? Jobs.ValueAt(place, key) : stored.Value;
            var row = JobTable.Decode(value);
            Invariant.Require(!isWaiting || (row.IsUnfinished && JobPlace.Of(row) == place));
            waitingCount += isWaiting ? 1 : 0;
            laneMemberCount += row.IsInLane ? 1 : 0;
            armedCount += row.ArmedAt == default ? 0 : 1;
            inDoubtCount += Doubts.IsInDoubt(row) ? 1 : 0;
            Invariant.Require(row.ArmedAt == default || Store.TryGet(WaitTable.KeyOf(key, row.ArmedAt), out _));
            sum += Jobs.IsGone(row) ? 0 : JobTable.HashOf(key, value.Span);
        }

        // A leftover row at a job's old position in the due index would trigger the job.
        Invariant.Require(CountRows(RowSpace.Due) + CountRows(RowSpace.Backlog) == waitingCount);
        Invariant.Require(CountRows(RowSpace.Waits) == armedCount);
        Invariant.Require(Jobs.InDoubt.Value == inDoubtCount);
        var writer = new ByteWriter();
        Jobs.SortedClaims().ForEach(claim => sum += claim.Hash(writer));
        return sum + RecomputeLaneHash(laneMemberCount);
    }

    private static JobKey KeyOf(StoredRow row) => RowKeys.JobOf(row.Key.Span[1..]);

    /// <summary>Computes the hash of the schedules from their rows, and checks that the indexes agree with them.
    /// </summary>
    private UInt128 RecomputeScheduleHash()
    {
        var (sum, wakeCount) = (UInt128.Zero, 0L);
        var overdueCount = 0L;
        var followingCount = 0L;
        foreach (var stored in AllRows(RowSpace.Schedules))
        {
            sum += JobTable.HashOf(KeyOf(stored), stored.Value.Span);
            wakeCount += HasWakeRow(stored) ? 1 : 0;
            overdueCount += HasOverdueRow(stored) ? 1 : 0;
            followingCount += ScheduleTable.Decode(stored.Value).Watch.FollowsHours ? 1 : 0;
        }

        Invariant.Require(CountRows(RowSpace.Wakes) == wakeCount);
        Invariant.Require(CountRows(RowSpace.Overdue) == overdueCount);
        Invariant.Require(vnode.Schedules.OverdueCount == overdueCount);
        Invariant.Require(vnode.Schedules.FollowingHoursCount == followingCount);
        return sum;
    }

    private bool HasOverdueRow(StoredRow stored)
    {
        var isOverdue = ScheduleTable.Decode(stored.Value).Watch.IsOverdue;
        Invariant.Require(!isOverdue || Store.TryGet([RowSpace.Overdue, .. KeyOf(stored).Bytes], out _));
        return isOverdue;
    }

    private bool HasWakeRow(StoredRow stored)
    {
        var wakeAt = ScheduleTable.Decode(stored.Value).NextWake;
        Invariant.Require(wakeAt == default
            || (vnode.Schedules.NextWake <= wakeAt
                && Store.TryGet(ScheduleTable.WakeKey(KeyOf(stored), wakeAt), out _)));
        return wakeAt != default;
    }

    /// <summary>Computes the hash of the lanes from their rows, and checks that the indexes agree with them.</summary>
    /// <param name="memberCount">The number of unfinished jobs that have a lane.</param>
    private UInt128 RecomputeLaneHash(long memberCount)
    {
        var sum = UInt128.Zero;
        var unlistedCount = 0L;
        var entryCount = Jobs.Lanes.Refills.Count + Jobs.Lanes.Removals.Count + Jobs.Lanes.Waits.Count;
        foreach (var operation in vnode.Operations.All)
        {
            entryCount += operation.BarrierCount;
        }

        foreach (var stored in AllRows(RowSpace.Lanes))
        {
            var lane = LaneRow.Decode(KeyOf(stored), stored.Value.Span);
            sum += JobTable.HashOf(lane.Key, stored.Value.Span);
            memberCount -= lane.Holders.Count + lane.ParkedCount;
            unlistedCount += lane.UnlistedCount;
            entryCount += lane.ParkedCount > 0 ? 1 : 0;
        }

        Invariant.Require(memberCount == 0);
        Invariant.Require(CountRows(RowSpace.Parked) == unlistedCount);
        Invariant.Require(CountRows(RowSpace.LaneIndex) == entryCount);
        return sum;
    }

    private long CountRows(byte space)
    {
        var count = 0L;
        foreach (var _ in AllRows(space))
        {
            count++;
        }

        return count;
    }

    private IEnumerable<StoredRow> AllRows(byte space)
    {
        const int Step = 256;
        var rows = new List<StoredRow>();
        byte[] from = [space];
        do
        {
            rows.Clear();
            Store.Scan(from, [(byte)(space + 1)], Step, rows);
            foreach (var stored in rows.FindAll(static row => !row.IsDeleted))
            {
                yield return stored;
            }

            if (rows.Count > 0)
            {
                from = [.. rows[^1].Key.Span, 0];
            }
        }
        while (rows.Count == Step);
    }
}
