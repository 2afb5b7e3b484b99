using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Jobs;

/// <summary>Predicts the rows that a change of a lane needs: its own, and those of the jobs that may get or lose a
/// place.</summary>
internal sealed class LaneProbe(JobTable jobs, JobProbe probe)
{
    /// <summary>Returns a job's lane; null if it has none, or the probe has missed.</summary>
    public LaneRow? PeekLaneOf(JobKey job) => MayHaveLane(job) ? jobs.Lanes.Peek(LaneRow.KeyOf(job)) : null;

    /// <summary>Returns whether reading a job's lane needs no disk.</summary>
    public bool HasLaneOf(JobKey job) => !MayHaveLane(job) || jobs.Probe.Has(LaneKeys.Row(LaneRow.KeyOf(job)));

    /// <summary>Probes for a job that leaves its lane, or enters it with some terms.</summary>
    public void Visit(JobKey job, UnixMs time, LaneTerms terms = default)
    {
        if (PeekLaneOf(job) is not { } lane)
        {
            return;
        }

        var freeCount = Math.Max(terms.Concurrency, lane.Terms.Concurrency) - lane.Holders.Count;
        VisitFirst(lane.Listed, freeCount + 1);
        foreach (var holder in lane.Holders)
        {
            var mayChange = !holder.HasBegun || lane.Terms.GapMs > 0 || lane.Holders.Count > lane.Terms.Concurrency
                || WrongTimes.IsLeftAhead(holder, time);
            if (mayChange && !jobs.IsClaimed(holder.Position.Job))
            {
                VisitJob(holder.Position.Job);
            }
        }
    }

    /// <summary>Probes a lane by its own key, with all the jobs that its row names.</summary>
    public void VisitWhole(JobKey key)
    {
        if (jobs.Lanes.Peek(key) is { } lane)
        {
            lane.Holders.ForEach(holder => VisitJob(holder.Position.Job));
            VisitFirst(lane.Listed, lane.Listed.Count);
        }
    }

    public void Visit(AdvanceLane refill)
    {
        foreach (var position in refill.Found)
        {
            jobs.Probe.Has(LaneKeys.Unlisted(refill.Key, position));
        }

        if (jobs.Lanes.Peek(refill.Key) is { } lane)
        {
            VisitFirst(refill.Found, lane.Terms.Concurrency - lane.Holders.Count);
        }
    }

    private bool MayHaveLane(JobKey job) => jobs.Lanes.IsUsed && job.MayHaveLane;

    private void VisitFirst(IReadOnlyList<LanePosition> positions, int count)
    {
        for (var i = 0; i < Math.Min(count, positions.Count); i++)
        {
            VisitJob(positions[i].Job);
        }
    }

    private void VisitJob(JobKey job)
    {
        probe.HasJob(job);
        jobs.Operations.ProbeMarks(job);
    }
}
