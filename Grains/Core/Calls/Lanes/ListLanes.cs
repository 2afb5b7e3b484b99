using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Calls;

/// <summary>Lists the lanes of a database in one vnode that are the longest, and those whose first parked jobs are the
/// oldest. The index orders lengths only to within a factor of two, so a lane may be left out for a somewhat shorter
/// one.</summary>
/// <param name="Database">The database's name.</param>
/// <param name="Limit">The most lanes of each of the two kinds: 1 to <see cref="LimitMax"/>.</param>
public sealed record ListLanes(string Database, int Limit) : LongRead, IReturns<ListPage<LaneView>>
{
    public const int LimitMax = 100;

    private const int RowsPerTurn = 64;

    /// <summary>The most index rows to read, including tombstones.</summary>
    private const int RowsMax = 16_384;

    internal override string Owner => Database;

    public override IEnumerable<JobAnswer?> Read(JobStateMachine vnode)
    {
        var keys = new List<JobKey>();
        var prefix = LaneKeys.SizesOf(Database);
        var from = vnode.ParkedCount > 0 ? prefix : null;
        for (var rowCount = 0; from is not null && keys.Count < 2 * Limit && rowCount < RowsMax;)
        {
            if (vnode.Probe.HasPage(from, RowKeys.After(prefix), RowsPerTurn))
            {
                from = vnode.VNode.Jobs.Lanes.ReadBySize(prefix, from, RowsPerTurn, keys);
                rowCount += RowsPerTurn;
            }

            yield return null;
        }

        if (from is not null)
        {
            var search = new OldestLanes(vnode.VNode, Database, Limit, from);
            while (search.TryStep())
            {
                yield return null;
            }

            keys.AddRange(search.Found.FindAll(key => !keys.Contains(key)));
        }

        var lanes = new List<LaneView>();
        for (var first = 0; first < keys.Count;)
        {
            var chunk = keys[first..Math.Min(keys.Count, first + vnode.VNode.Probe.AheadCount)];
            first += TryReadLanes(vnode, chunk, lanes) ? chunk.Count : 0;
            yield return null;
        }

        // Only the caller knows the time, and so which lanes are blocked.
        var oldest = MostUrgent(lanes, Limit, new UnixMs(long.MaxValue));
        var listed = MostUrgent(lanes, Limit, time: default);
        listed.AddRange(oldest.FindAll(lane => !listed.Contains(lane)));
        yield return new JobAnswer(ErrorCode.None) { Body = new ListPage<LaneView>(listed, default) };
    }

    /// <summary>Sorts lanes, and cuts the list. Blocked lanes come first, by their waits. The others follow by length.
    /// </summary>
    public static List<LaneView> MostUrgent(List<LaneView> lanes, int limit, UnixMs time)
    {
        lanes.Sort((a, b) => (WaitOf(a), b.ParkedCount, a.Key).CompareTo((WaitOf(b), a.ParkedCount, b.Key)));
        return lanes[..Math.Min(limit, lanes.Count)];

        long WaitOf(LaneView lane) => lane.IsBlockedAt(time) ? lane.FirstWait.Value : long.MaxValue;
    }

    internal static ListLanes? Read(ReadOnlyMemory<byte> _, ref ByteReader reader)
    {
        var database = System.Text.Encoding.UTF8.GetString(reader.Bytes(JobKey.PartBytesMax));
        var limit = reader.VarInt(LimitMax);
        return database.Length > 0 && limit > 0 ? new ListLanes(database, limit) : null;
    }

    internal override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(System.Text.Encoding.UTF8.GetBytes(Database));
        writer.VarInt(Limit);
    }

    /// <returns>False if the probe has missed.</returns>
    private static bool TryReadLanes(JobStateMachine vnode, List<JobKey> keys, List<LaneView> into)
    {
        var jobs = vnode.VNode.Jobs;
        var lanes = keys.ConvertAll(jobs.Lanes.Peek).FindAll(static lane => lane is { ParkedCount: > 0 });
        foreach (var lane in lanes.FindAll(static lane => lane!.Holders.Count > 0))
        {
            vnode.VNode.Probe.HasJob(lane!.Holders[0].Position.Job);
        }

        if (vnode.Probe.HasMissed)
        {
            return false;
        }

        into.AddRange(lanes.ConvertAll(lane => LaneView.Of(lane!, jobs)));
        return true;
    }
}
