namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>Finds the lanes of a database whose first parked jobs are the oldest.</summary>
/// <remarks>The index of waits has them in order, but among the lanes of all databases. The index by size has only this
/// database's lanes, but in another order. So the search reads both in turns, and ends when either has given the
/// answer. Its cost is then bounded by the database's own lanes.</remarks>
/// <param name="vnode">The state.</param>
/// <param name="database">The database's name.</param>
/// <param name="limit">The number of lanes that are wanted.</param>
/// <param name="sizesFrom">Where to continue in the index by size. The caller has the lanes before it.</param>
internal sealed class OldestLanes(ApplyContext vnode, string database, int limit, byte[] sizesFrom)
{
    private const int WaitRowsPerStep = 256;
    private const int LanesPerStep = 32;

    /// <summary>After this many pages of each index, the search ends with the oldest lanes that it has seen.</summary>
    private const int PagesMax = 512;

    private readonly byte[] _database = RowKeys.Part(database);
    private readonly byte[] _sizes = LaneKeys.SizesOf(database);
    private readonly List<(long Rank, JobKey Lane)> _inOrder = [];
    private readonly List<(long Rank, JobKey Lane)> _oldest = [];
    private byte[]? _sizesFrom = sizesFrom;
    private byte[]? _waitsFrom;
    private int _pageCount;
    private bool _areWaitsRead;

    /// <summary>The oldest lanes that the search has seen.</summary>
    public List<JobKey> Found => _oldest.ConvertAll(static entry => entry.Lane);

    private LaneTable Lanes => vnode.Jobs.Lanes;

    /// <summary>Reads one page. If the probe misses, the next step reads it again.</summary>
    /// <returns>False if the search had ended.</returns>
    public bool TryStep()
    {
        if (_areWaitsRead || _sizesFrom is null || _pageCount == 2 * PagesMax)
        {
            return false;
        }

        var isRead = _pageCount % 2 == 0 ? TryReadWaits() : TryReadSizes(_sizesFrom);
        _pageCount += isRead ? 1 : 0;
        return true;
    }

    private bool TryReadWaits()
    {
        var next = Lanes.Waits.ReadPage(_waitsFrom, WaitRowsPerStep, _inOrder);
        if (vnode.Jobs.Probe.HasMissed)
        {
            return false;
        }

        _inOrder.RemoveAll(entry => !entry.Lane.Bytes.StartsWith(_database));
        _inOrder.ForEach(Add);
        _waitsFrom = next;
        _areWaitsRead = next is null || _inOrder.Count >= limit;
        return true;
    }

    private bool TryReadSizes(byte[] from)
    {
        var rowsMax = Math.Min(LanesPerStep, vnode.Probe.AheadCount);
        if (!vnode.Jobs.Probe.HasPage(from, RowKeys.After(_sizes), rowsMax))
        {
            return false;
        }

        var keys = new List<JobKey>();
        var next = Lanes.ReadBySize(_sizes, from, rowsMax, keys);
        var lanes = keys.ConvertAll(Lanes.Peek).FindAll(static lane => lane is { IsUpgraded: true, ParkedCount: > 0 });
        if (vnode.Jobs.Probe.HasMissed)
        {
            return false;
        }

        lanes.ForEach(lane => Add((lane!.FirstWait.Value, lane.Key)));
        _sizesFrom = next;
        return true;
    }

    private void Add((long Rank, JobKey Lane) entry)
    {
        _oldest.RemoveAll(known => known.Lane == entry.Lane);
        _oldest.Insert(~_oldest.BinarySearch(entry), entry);
        if (_oldest.Count > limit)
        {
            _oldest.RemoveAt(limit);
        }
    }
}
