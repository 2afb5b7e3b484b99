namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>Ends the waits of a lane whose reason has gone: the gap has become shorter, or the clock has taken back the
/// time from which they were computed. No trigger time changes.</summary>
internal static class LaneWaits
{
    public static void Shorten(ApplyContext vnode, LaneRow lane)
    {
        var latestGapEnd = Later(lane.GapEnd, vnode.Jobs.Lanes.StoredGapEndOf(lane));
        if (lane.IsGapAheadOf(vnode.Time))
        {
            // How much of the gap has passed is unknown, so it begins again.
            lane.GapEnd = vnode.Time + lane.Terms.GapMs;
        }

        for (var i = 0; i < lane.Holders.Count; i++)
        {
            var holder = lane.Holders[i];
            var isTakenBack = ClockSteps.IsTakenBack(holder.ArmedAt, vnode.Time);
            if ((isTakenBack || lane.GapEnd < latestGapEnd) && !vnode.Jobs.IsClaimed(holder.Position.Job))
            {
                lane.Holders[i] = holder with { ArmedAt = isTakenBack ? vnode.Time : holder.ArmedAt };
                Rearm(vnode, lane, holder.Position.Job, latestGapEnd, isTakenBack ? holder.ArmedAt - vnode.Time : 0);
            }
        }
    }

    private static UnixMs Later(UnixMs left, UnixMs right) => left > right ? left : right;

    private static void Rearm(ApplyContext vnode, LaneRow lane, JobKey job, UnixMs oldGapEnd, long stepMs)
    {
        var row = vnode.Jobs.Find(job);
        Invariant.Require(row is { IsParked: false });
        var ownWaitEnd = row.Due == oldGapEnd ? vnode.Time : row.Due - stepMs;
        var due = row.NotBeforeTrigger(Later(Later(ownWaitEnd, vnode.Time), lane.GapEnd));
        if (due < row.Due)
        {
            vnode.EmitDisarmed(job, row);
            vnode.Arm(job, row, row with { Due = due, InBacklog = false });
        }
    }
}
