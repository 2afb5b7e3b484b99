using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>Plans a sweep of one vnode's lanes, on the leader. If a command is lost, the leader discards the sweeper,
/// and a new one begins at the first lane.</summary>
internal sealed class LaneSweeper(ApplyContext vnode)
{
    private const int RowsMax = 128;

    private CommandNumber _sweep;
    private byte[] _from = [RowSpace.Lanes];

    /// <summary>Reads the next lanes. It has no effect if the probe has missed.</summary>
    /// <returns>Null if none of them needs a command, and more follow.</returns>
    public SweepLanes? Plan(UnixMs time)
    {
        var clock = vnode.Jobs.Lanes.Clock;
        if (clock.Sweep == CommandNumber.None || ClockSteps.IsTakenBack(clock.Latest, time))
        {
            // This command begins a sweep.
            return new SweepLanes { Time = time };
        }

        var from = clock.Sweep == _sweep ? _from : [RowSpace.Lanes];
        if (!vnode.Jobs.Probe.HasPage(from, [RowSpace.Lanes + 1], RowsMax) || vnode.Jobs.Probe.HasMissed)
        {
            return null;
        }

        var lanes = new List<JobKey>();
        var next = Read(from, time, lanes);
        _sweep = clock.Sweep;
        _from = next ?? [RowSpace.Lanes];
        return lanes.Count == 0 && next is not null
            ? null
            : new SweepLanes { Time = time, Lanes = lanes, Ends = next is null ? _sweep : CommandNumber.None };
    }

    /// <returns>Where to continue; null at the end.</returns>
    private byte[]? Read(byte[] from, UnixMs time, List<JobKey> into)
    {
        var rows = new List<StoredRow>();
        var isCut = vnode.Store.ScanPage(from, [RowSpace.Lanes + 1], RowsMax, rows);
        foreach (var row in rows.FindAll(static row => !row.IsDeleted))
        {
            if (into.Count == SweepLanes.LanesMax)
            {
                return row.Key.ToArray();
            }

            var lane = LaneRow.Decode(RowKeys.JobOf(row.Key.Span[1..]), row.Value.Span);
            if (!lane.IsUpgraded || lane.IsAheadOf(time))
            {
                into.Add(lane.Key);
            }
        }

        return isCut ? [.. rows[^1].Key.Span, 0] : null;
    }
}
