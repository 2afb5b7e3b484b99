using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>An index of the lanes that need a command of the leader, in the order of a rank.</summary>
internal sealed class LaneQueue(IRowStore store, RowProbe probe, byte queue)
{
    /// <summary>The index has only tombstones below this key. It is neither replicated nor saved.</summary>
    private byte[] _floor = [RowSpace.LaneIndex, queue];

    public long Count { get; set; }

    /// <summary>Moves a lane's entry. A rank of 0 stands for no entry.</summary>
    public void Move(JobKey lane, long from, long to)
    {
        if (from == to)
        {
            return;
        }

        if (from != 0)
        {
            store.Delete(LaneKeys.Queued(queue, from, lane));
            Count--;
        }

        if (to != 0)
        {
            var key = LaneKeys.Queued(queue, to, lane);
            store.Put(key, LaneKeys.Present);
            _floor = Count == 0 || key.AsSpan().SequenceCompareTo(_floor) < 0 ? key : _floor;
            Count++;
        }
    }

    /// <summary>Adds the first lanes up to a rank to a list. It adds none if the probe misses.</summary>
    /// <returns>Whether further lanes may be ready.</returns>
    public bool Read(long rankMax, int rowsMax, List<JobKey> into)
    {
        byte[] end = [RowSpace.LaneIndex, (byte)(queue + 1)];
        if (Count == 0 || !probe.HasPage(_floor, end, rowsMax))
        {
            return false;
        }

        var rows = new List<StoredRow>();
        store.Scan(_floor, end, rowsMax, rows);
        Invariant.Require(rows.Count > 0);
        var live = rows.FindAll(static row => !row.IsDeleted);
        _floor = live.Count > 0 ? live[0].Key.ToArray() : [.. rows[^1].Key.Span, 0];
        foreach (var row in live)
        {
            if (LaneKeys.RankOfQueued(row.Key.Span) > rankMax)
            {
                return false;
            }

            into.Add(LaneKeys.LaneOfQueued(row.Key.Span));
        }

        return rows.Count == rowsMax;
    }
}
