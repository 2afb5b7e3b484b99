using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs;

/// <summary>Plans a sweep of one vnode after a step back, on the leader. It reads all schedules, and then the retries
/// that are ahead. If a command is lost, the leader discards the sweeper, and a new one begins again.</summary>
internal sealed class WaitSweeper(ApplyContext vnode)
{
    private const int RowsMax = 128;

    private CommandNumber _sweep;
    private byte[] _from = [RowSpace.Schedules];

    private ClockSteps Clock => vnode.Jobs.Waits.Clock;

    public bool IsNeeded(UnixMs time) => Clock.IsWatching && Clock.NeedsSweep(time);

    /// <summary>Reads the next rows. It has no effect if the probe misses.</summary>
    /// <returns>Null if none of them needs a command, and more follow.</returns>
    public SweepWaits? Plan(UnixMs time)
    {
        if (ClockSteps.IsTakenBack(Clock.Latest, time))
        {
            // This command begins a sweep.
            return new SweepWaits { Time = time };
        }

        var from = Clock.Sweep == _sweep ? _from : [RowSpace.Schedules];
        byte[] end = [(byte)(from[0] + 1)];
        if (!vnode.Jobs.Probe.HasPage(from, end, RowsMax))
        {
            return null;
        }

        var keys = new List<JobKey>();
        var next = Read(from, end, time, keys);
        _sweep = Clock.Sweep;
        if (from[0] == RowSpace.Schedules)
        {
            _from = next ?? WaitTable.KeyOf(default, time + ClockSteps.ToleranceMs + 1);
            return keys.Count == 0 ? null : new SweepWaits { Time = time, Schedules = keys };
        }

        _from = next ?? [RowSpace.Schedules];
        return keys.Count == 0 && next is not null
            ? null
            : new SweepWaits { Time = time, Jobs = keys, Ends = next is null ? _sweep : CommandNumber.None };
    }

    /// <returns>Where to continue; null at the end.</returns>
    private byte[]? Read(byte[] from, byte[] end, UnixMs time, List<JobKey> into)
    {
        var rows = new List<StoredRow>();
        var isCut = vnode.Store.ScanPage(from, end, RowsMax, rows);
        foreach (var row in rows.FindAll(static row => !row.IsDeleted))
        {
            if (into.Count == SweepWaits.KeysMax)
            {
                return row.Key.ToArray();
            }

            if (from[0] == RowSpace.Waits)
            {
                into.Add(RowKeys.ReadPosition(row.Key.Span, 1).Key);
            }
            else if (ScheduleRewind.IsNeeded(ScheduleTable.Decode(row.Value), time))
            {
                into.Add(RowKeys.JobOf(row.Key.Span[1..]));
            }
        }

        return isCut ? [.. rows[^1].Key.Span, 0] : null;
    }
}
