using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Jobs;

/// <summary>Predicts the rows that a change of a lane needs: its own, and those of the jobs that may get or lose a
/// place.</summary>
internal sealed class LaneProbe(JobTable jobs, JobProbe probe)
{
    /// <summary>Returns a job's lane; null if it has none, or the probe has missed.</summary>
    public LaneRow? PeekLaneOf(JobKey job) => jobs.Lanes.IsUsed && job.PartBytes(2).Contains((byte)'{')
        ? jobs.Lanes.Peek(LaneRow.KeyOf(job))
        : null;

    /// <summary>Probes for a job that leaves its lane, or enters it with some terms.</summary>
    public void Visit(JobKey job, LaneTerms terms = default)
    {
        if (PeekLaneOf(job) is not { } lane)
        {
            return;
        }

        var freeCount = (terms.IsSet ? terms : lane.Terms).Concurrency - lane.Holders.Count;
        VisitFirst(lane.Listed, freeCount + 1);
        foreach (var holder in lane.Holders)
        {
            if (!holder.HasBegun && !jobs.IsClaimed(holder.Position.Job))
            {
                VisitJob(holder.Position.Job);
            }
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
