using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>Keeps a time that came from a wrong clock away from the other jobs of its lane.</summary>
/// <remarks>A lane keeps its order through a small fall of the clock, which makes its jobs late by at most that fall.
/// After a larger one, being on time matters more than the order. See docs/develop/time.md.</remarks>
internal sealed class WrongTimes(ApplyContext vnode)
{
    /// <summary>The largest fall of the clock through which a lane keeps its order, in ms. The log's clock remembers
    /// the time before such a fall.</summary>
    private const int FallMsMax = LogClock.PauseMsMax;

    /// <summary>Whether the present rules confine wrong times. The older ones keep the order at any price.</summary>
    public bool AreConfined => !vnode.Rules.AreBefore05;

    /// <summary>Returns whether a holder has begun under a clock that was far ahead. No other job begins so long before
    /// its trigger time.</summary>
    public static bool IsLeftAhead(in LaneHolder holder, UnixMs time) =>
        holder.HasBegun && holder.Position.TriggerTime - time > FallMsMax;

    /// <summary>Returns whether a holder yields its place to an earlier job, although it waits for a retry.</summary>
    public bool MustYield(in LaneHolder holder) => AreConfined && IsLeftAhead(holder, vnode.Time);

    /// <summary>Returns the due time of a restored job. A wait for its lane that no gap can explain came from the clock
    /// of the backup, and is cut to one gap.</summary>
    /// <remarks>A shorter wait stays, because the lane's fixed limits may be restored after its jobs.</remarks>
    public UnixMs DueOfRestored(JobKey job, JobRow row, RestoreBlock block)
    {
        // A bulk move gives a job a rank, and keeps its backoff.
        var waitsForLane = row is
        {
            IsInLane: true, Attempts.Count: 0, HasInheritedFailure: false, Content.LaneRank.Value: 0,
        };
        var isExplained = row.Due - row.NotBeforeTrigger(vnode.Time) <= LaneTerms.GapMsMax + FallMsMax;
        if (!AreConfined || !waitsForLane || isExplained)
        {
            return row.Due;
        }

        return row.NotBeforeTrigger(vnode.Time + LongestGapMsOf(LaneRow.KeyOf(job), block));
    }

    /// <summary>The gap may have been set by a job that is restored later.</summary>
    private long LongestGapMsOf(JobKey lane, RestoreBlock block)
    {
        var gapMs = vnode.Jobs.Lanes.Find(lane)?.Terms.GapMs ?? 0;
        foreach (var (key, row) in block.Jobs)
        {
            if (row.Content.Lane.GapMs > gapMs && LaneRow.KeyOf(key) == lane)
            {
                gapMs = row.Content.Lane.GapMs;
            }
        }

        return gapMs;
    }
}
