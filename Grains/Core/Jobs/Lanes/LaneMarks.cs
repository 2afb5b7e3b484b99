using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>Takes the ids of removed jobs out of <see cref="LaneRow.Frontier"/> and <see cref="LaneRow.Lowest"/>.
/// </summary>
/// <remarks>
/// Only a refill replaces these marks, and a lane accepts one only while its list is short. So one entry has three
/// commands: the first gives the listed jobs places, the second is a refill that finds nothing, and the third brings
/// back the limits, which parks the jobs again. An entry is applied as a whole, so no job can begin in between.
/// A lane that has almost the most places instead parks some holders for a moment. Its list then overflows, which moves
/// both marks to a job that waits. A lane with several places cannot have a gap, so a renewal would end
/// one that is running.
/// </remarks>
internal static class LaneMarks
{
    private const int TieRowsMax = 256;

    /// <summary>Ids have no control characters, so this one precedes them all.</summary>
    private static ReadOnlySpan<byte> Blank => [1];

    /// <summary>Plans the entry. It must directly follow the applied ones, or it could undo an operator's limits, and
    /// pass a new job. It must be discarded if the probe has missed.</summary>
    /// <returns>Null if the marks name no removed job, if the lane's gap is running, or if the lane can neither add
    /// nor free enough places.</returns>
    public static List<JobCommand>? PlanRenewal(JobStateMachine machine, LaneRow lane, UnixMs time)
    {
        var vnode = machine.VNode;
        if (lane.UnlistedCount == 0 || lane.NeedsRefill || lane.GapEnd > time)
        {
            return null;
        }

        var isFrontierRemoved = IsRemoved(vnode, lane.Frontier);
        if (!isFrontierRemoved && !(lane.Lowest is { } lowest && IsRemoved(vnode, lowest)))
        {
            return null;
        }

        var places = lane.Holders.Count + lane.Listed.Count - LaneRow.ListedMin;
        if (places > LaneTerms.ConcurrencyMax)
        {
            return PlanOverflow(vnode, lane, time);
        }

        var step = CommandNumber.At(machine.Numbered + 1, 0);
        var end = isFrontierRemoved ? After(vnode, lane) : lane.Frontier;
        return
        [
            new FixLane { Time = time, Key = lane.Key, Limits = new LaneTerms(places) },
            new AdvanceLane { Time = time, Key = lane.Key, Step = step, End = end },
            new FixLane { Time = time, Key = lane.Key, Limits = lane.FixedTerms },
        ];
    }

    /// <summary>Only holders that have not begun can be parked without losing their places for good.</summary>
    private static List<JobCommand>? PlanOverflow(ApplyContext vnode, LaneRow lane, UnixMs time)
    {
        var parkedCount = LaneRow.ListedMax + 1 - lane.Listed.Count;
        var idle = lane.Holders.FindAll(holder => !holder.HasBegun && !vnode.Jobs.IsClaimed(holder.Position.Job));
        if (idle.Count < parkedCount)
        {
            return null;
        }

        var places = lane.Holders.Count - parkedCount;
        return
        [
            new FixLane { Time = time, Key = lane.Key, Limits = new LaneTerms(places) },
            new FixLane { Time = time, Key = lane.Key, Limits = lane.FixedTerms },
        ];
    }

    private static bool IsRemoved(ApplyContext vnode, LanePosition mark) =>
        !mark.Job.PartBytes(2).SequenceEqual(Blank)
        && vnode.Probe.HasJob(mark.Job) && vnode.Jobs.Find(mark.Job) is null;

    /// <summary>Returns a position after the frontier that passes no job. It has an id only if restored jobs share the
    /// frontier's time and rank.</summary>
    private static LanePosition After(ApplyContext vnode, LaneRow lane)
    {
        var rank = new CommandNumber(lane.Frontier.Version.Value + 1);
        var blank = lane.Frontier with { Version = rank, Job = lane.Key.WithId(Blank) };
        var (from, end) = (LaneKeys.Unlisted(lane.Key, lane.Frontier), LaneKeys.Unlisted(lane.Key, blank));
        var ties = new List<StoredRow>();
        if (vnode.Jobs.Probe.HasPage(from, end, TieRowsMax))
        {
            vnode.Store.Scan(from, end, TieRowsMax, ties);
        }

        var first = ties.FindIndex(static row => !row.IsDeleted);
        var isFree = first < 0 && ties.Count < TieRowsMax;
        return isFree ? blank : LaneKeys.PositionOf(lane.Key, ties[first < 0 ? ^1 : first].Key.Span);
    }
}
