using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>Makes the leader's commands for the lanes of one vnode. It keeps nothing in memory, so a lost command is
/// simply planned again.</summary>
internal static class LanePlanner
{
    private const int LanesMax = 32;
    private const int UsualRows = 2 * LaneRow.ListedMax;

    /// <summary>The page for passing the tombstones of cancelled jobs. A round ends after this many rows.</summary>
    private const int RowsMax = 256;

    /// <summary>Plans a round. The result must be discarded if the probe has missed.</summary>
    /// <param name="vnode">The leader's state.</param>
    /// <param name="time">The due clock.</param>
    /// <param name="hasMore">Whether another round should follow at once.</param>
    public static List<AdvanceLane> Plan(ApplyContext vnode, UnixMs time, out bool hasMore)
    {
        var lanes = vnode.Jobs.Lanes;
        var keys = new List<JobKey>();
        hasMore = lanes.Refills.Read(long.MaxValue, LanesMax, keys);
        hasMore |= lanes.Removals.Read(time.Value, LanesMax, keys);
        var commands = new List<AdvanceLane>(keys.Count);
        var rowCount = 0;
        foreach (var key in keys)
        {
            if (rowCount >= RowsMax)
            {
                hasMore = true;
                break;
            }

            if (lanes.Peek(key) is { } lane)
            {
                var command = new AdvanceLane { Time = time, Key = key, Step = lane.Step };
                commands.Add(lane.NeedsRefill ? WithFound(vnode, lane, command, ref rowCount) : command);
            }
        }

        return commands;
    }

    private static AdvanceLane WithFound(ApplyContext vnode, LaneRow lane, AdvanceLane command, ref int rowCount)
    {
        var rows = ReadUnlisted(vnode, lane, UsualRows);
        if (rows.Count == UsualRows && rows.TrueForAll(static row => row.IsDeleted))
        {
            rows = ReadUnlisted(vnode, lane, RowsMax);
        }

        rowCount += rows.Count;
        var found = new List<LanePosition>();
        var end = lane.Frontier;
        for (var i = 0; i < rows.Count && found.Count < LaneRow.ListedMax; i++)
        {
            end = LaneKeys.PositionOf(lane.Key, rows[i].Key.Span);
            if (!rows[i].IsDeleted)
            {
                found.Add(end);
            }
        }

        return command with { Found = found, End = end };
    }

    private static List<StoredRow> ReadUnlisted(ApplyContext vnode, LaneRow lane, int rowsMax)
    {
        var rows = new List<StoredRow>();
        var from = LaneKeys.Unlisted(lane.Key, lane.Frontier);
        var end = LaneKeys.AfterUnlisted(lane.Key);
        if (vnode.Jobs.Probe.HasPage(from, end, rowsMax))
        {
            vnode.Store.Scan(from, end, rowsMax, rows);
        }

        return rows;
    }
}
