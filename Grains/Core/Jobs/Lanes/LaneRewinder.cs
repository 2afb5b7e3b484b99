using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>Plans a rewind of one vnode's lanes, on the leader. If a command is lost, the leader discards the rewinder,
/// and a new one begins at the first lane.</summary>
internal sealed class LaneRewinder(ApplyContext vnode)
{
    private const int RowsMax = 128;

    private readonly RewindPause _pause = new(vnode.Jobs.Lanes.Clock);
    private CommandNumber _rewind;
    private byte[] _from = [RowSpace.Lanes];

    public bool IsNeeded(UnixMs time) => _pause.NeedsRewind(time);

    /// <summary>Reads the next lanes. It has no effect if the probe has missed.</summary>
    /// <returns>Null if none of them needs a command, and more follow.</returns>
    public RewindLanes? Plan(UnixMs time)
    {
        var clock = vnode.Jobs.Lanes.Clock;
        if (clock.Rewind == CommandNumber.None || ClockSteps.IsTakenBack(clock.Latest, time))
        {
            // This command begins a rewind.
            return new RewindLanes { Time = time };
        }

        var from = clock.Rewind == _rewind ? _from : [RowSpace.Lanes];
        if (!vnode.Jobs.Probe.HasPage(from, [RowSpace.Lanes + 1], RowsMax) || vnode.Jobs.Probe.HasMissed)
        {
            return null;
        }

        var lanes = new List<JobKey>();
        var next = Read(from, time, lanes);
        _rewind = clock.Rewind;
        _from = next ?? [RowSpace.Lanes];
        var ends = next is null ? _pause.EndPass(time) : CommandNumber.None;
        return lanes.Count == 0 && ends == CommandNumber.None
            ? null
            : new RewindLanes { Time = time, Lanes = lanes, Ends = ends };
    }

    /// <returns>Where to continue; null at the end.</returns>
    private byte[]? Read(byte[] from, UnixMs time, List<JobKey> into)
    {
        var rows = new List<StoredRow>();
        var isCut = vnode.Store.ScanPage(from, [RowSpace.Lanes + 1], RowsMax, rows);
        foreach (var row in rows.FindAll(static row => !row.IsDeleted))
        {
            if (into.Count == RewindLanes.LanesMax)
            {
                return row.Key.ToArray();
            }

            var lane = LaneRow.Decode(RowKeys.JobOf(row.Key.Span[1..]), row.Value.Span);
            if (HasWaitToShorten(lane, time) || !lane.IsUpgraded)
            {
                into.Add(lane.Key);
            }
        }

        return isCut ? [.. rows[^1].Key.Span, 0] : null;
    }

    /// <summary>A gap alone needs no rewind. The command that gives a job its place shortens it.</summary>
    private bool HasWaitToShorten(LaneRow lane, UnixMs time)
    {
        var hasWait = false;
        foreach (var holder in lane.Holders)
        {
            var isAhead = lane.IsGapAheadOf(time) || ClockSteps.IsTakenBack(holder.ArmedAt, time);
            hasWait |= isAhead && !_pause.TryDefer(holder.Position.TriggerTime, time);
        }

        return hasWait;
    }
}
