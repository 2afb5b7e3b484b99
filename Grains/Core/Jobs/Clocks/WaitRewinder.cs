using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs;

/// <summary>Plans the leader's rewind of one vnode after the clock was set back. It reads all schedules, and then the
/// retries whose waits began in the future.
/// If a command is lost, the leader discards the rewinder, and a new one begins again.</summary>
internal sealed class WaitRewinder(ApplyContext vnode)
{
    private const int RowsMax = 128;

    private readonly RewindPause _pause = new(vnode.Jobs.Waits.Clock);
    private CommandNumber _rewind;
    private byte[] _from = [RowSpace.Schedules];

    private ClockSteps Clock => vnode.Jobs.Waits.Clock;

    public bool IsNeeded(UnixMs time) => Clock.IsWatching && _pause.NeedsRewind(time);

    /// <summary>Reads the next rows. It has no effect if the probe misses.</summary>
    /// <returns>Null if none of them needs a command, and more follow.</returns>
    public RewindWaits? Plan(UnixMs time)
    {
        if (ClockSteps.IsTakenBack(Clock.Latest, time))
        {
            // This command begins a rewind.
            return new RewindWaits { Time = time };
        }

        var from = Clock.Rewind == _rewind ? _from : [RowSpace.Schedules];
        var rows = new List<StoredRow>();
        if (!TryReadPage(from, rows, out var isCut))
        {
            return null;
        }

        var keys = new List<JobKey>();
        var next = Choose(rows, time, keys) ?? (isCut ? [.. rows[^1].Key.Span, 0] : null);
        _rewind = Clock.Rewind;
        if (from[0] == RowSpace.Schedules)
        {
            _from = next ?? WaitTable.KeyOf(default, time + ClockSteps.ToleranceMs + 1);
            return keys.Count == 0 ? null : new RewindWaits { Time = time, Schedules = keys };
        }

        _from = next ?? [RowSpace.Schedules];
        var ends = next is null ? _pause.EndPass(time) : CommandNumber.None;
        return keys.Count == 0 && ends == CommandNumber.None
            ? null
            : new RewindWaits { Time = time, Jobs = keys, Ends = ends };
    }

    private static JobKey JobOf(StoredRow wait) => RowKeys.ReadPosition(wait.Key.Span, 1).Key;

    /// <returns>False if the page, or a job that it names, must be loaded first.</returns>
    private bool TryReadPage(byte[] from, List<StoredRow> rows, out bool isCut)
    {
        isCut = false;
        byte[] end = [(byte)(from[0] + 1)];
        var hasJobs = from[0] == RowSpace.Waits;
        var rowsMax = hasJobs ? vnode.Probe.AheadCount : RowsMax;
        if (!vnode.Jobs.Probe.HasPage(from, end, rowsMax))
        {
            return false;
        }

        isCut = vnode.Store.ScanPage(from, end, rowsMax, rows);
        foreach (var row in rows.FindAll(row => hasJobs && !row.IsDeleted))
        {
            vnode.Probe.HasJob(JobOf(row));
        }

        return !vnode.Jobs.Probe.HasMissed;
    }

    /// <returns>The first row that does not fit into the command; null if all do.</returns>
    private byte[]? Choose(List<StoredRow> rows, UnixMs time, List<JobKey> into)
    {
        foreach (var row in rows.FindAll(static row => !row.IsDeleted))
        {
            if (into.Count == RewindWaits.KeysMax)
            {
                return row.Key.ToArray();
            }

            if (row.Key.Span[0] == RowSpace.Waits)
            {
                var job = JobOf(row);
                if (!_pause.TryDefer(vnode.Jobs.Find(job)!.TriggerTime, time))
                {
                    into.Add(job);
                }
            }
            else if (NeedsRewind(ScheduleTable.Decode(row.Value), time))
            {
                into.Add(RowKeys.JobOf(row.Key.Span[1..]));
            }
        }

        return null;
    }

    /// <summary>A repeat does not wake the waiting schedules again, which would renew the deadlines of their alerts.
    /// </summary>
    private bool NeedsRewind(ScheduleRow row, UnixMs time) =>
        !_pause.TryDefer(ScheduleRewind.StartOf(row), time)
        && ScheduleRewind.IsNeeded(_pause.IsRepeat ? row with { IsWaiting = false } : row, time);
}
