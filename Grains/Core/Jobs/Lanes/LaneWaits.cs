namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>Shortens the waits of a lane if its gap has become shorter, or if the clock has stepped back since they
/// were computed. No trigger time changes.</summary>
internal static class LaneWaits
{
    public static void Shorten(ApplyContext vnode, LaneRow lane)
    {
        var latestGapEnd = UnixMs.Max(lane.GapEnd, vnode.Jobs.Lanes.StoredGapEndOf(lane));
        if (lane.IsGapAheadOf(vnode.Time))
        {
            // How much of the gap has passed is unknown, so it begins again.
            lane.GapEnd = vnode.Time + lane.Terms.GapMs;
        }

        for (var i = 0; i < lane.Holders.Count; i++)
        {
            var holder = lane.Holders[i];
            var isTakenBack = ClockSteps.IsTakenBack(holder.ArmedAt, vnode.Time);
            if (isTakenBack && ClockSteps.IsTakenBack(holder.Position.TriggerTime, vnode.Time))
            {
                // The clock may be wrongly behind. The rewind returns at the trigger time; see RewindPause.
                continue;
            }

            var mayBeShorter = isTakenBack || IsOldAndUntried(holder) || lane.GapEnd < latestGapEnd;
            if (mayBeShorter && !vnode.Jobs.IsClaimed(holder.Position.Job))
            {
                Rearm(vnode, lane, i, latestGapEnd, stepMs: isTakenBack ? holder.ArmedAt - vnode.Time : 0);
            }
        }
    }

    /// <summary>Before the upgrade, a holder kept its wait when the gap was shortened or the clock fell.</summary>
    private static bool IsOldAndUntried(in LaneHolder holder) => holder is { ArmedAt.Value: 0, HasBegun: false };

    private static void Rearm(ApplyContext vnode, LaneRow lane, int index, UnixMs oldGapEnd, long stepMs)
    {
        var holder = lane.Holders[index];
        var row = vnode.Jobs.Find(holder.Position.Job);
        Invariant.Require(row is { IsParked: false });
        var hidden = UnixMs.Max(holder.OwnWaitEnd, row.Debounce?.NotBefore ?? default);
        var waitsForGap = row.Due == oldGapEnd || IsOldAndUntried(holder);
        var ownWaitEnd = UnixMs.Max((waitsForGap ? hidden : row.Due) - stepMs, vnode.Time);
        lane.Holders[index] = holder with { ArmedAt = holder.ArmedAt - stepMs, OwnWaitEnd = ownWaitEnd };

        var due = row.NotBeforeTrigger(UnixMs.Max(ownWaitEnd, lane.GapEnd));
        if (due < row.Due)
        {
            var debounce = row.HasInheritedFailure
                ? row.Debounce! with { NotBefore = row.Debounce.NotBefore - stepMs }
                : row.Debounce;
            vnode.EmitDisarmed(holder.Position.Job, row);
            vnode.Arm(holder.Position.Job, row, row with { Due = due, InBacklog = false, Debounce = debounce });
        }
    }
}
