using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Jobs;

/// <content>Reads lanes.</content>
public sealed partial class JobStateMachine
{
    /// <summary>The number of jobs that wait for a place in their lanes.</summary>
    public long ParkedCount => Jobs.Lanes.ParkedCount;

    /// <summary>Returns the job that has held its place longest in a job's lane; empty if there is none.</summary>
    private JobKey BlockerOf(JobKey job) =>
        Jobs.Lanes.Find(LaneRow.KeyOf(job))?.Holders is [var first, ..] ? first.Position.Job : default;

    /// <summary>Computes the hash of the lanes from their rows, and checks that the indexes agree with them.</summary>
    /// <param name="memberCount">The number of unfinished jobs that have a lane.</param>
    private UInt128 RecomputeLaneHash(long memberCount)
    {
        var sum = UInt128.Zero;
        var unlistedCount = 0L;
        var entryCount = Jobs.Lanes.Refills.Count + Jobs.Lanes.Removals.Count;
        foreach (var stored in AllRows(RowSpace.Lanes))
        {
            var lane = LaneRow.Decode(KeyOf(stored), stored.Value.Span);
            sum += JobTable.HashOf(lane.Key, stored.Value.Span);
            memberCount -= lane.Holders.Count + lane.ParkedCount;
            unlistedCount += lane.UnlistedCount;
            entryCount += lane.ParkedCount > 0 ? 1 : 0;
        }

        Invariant.Require(memberCount == 0);
        Invariant.Require(CountRows(RowSpace.Parked) == unlistedCount);
        Invariant.Require(CountRows(RowSpace.LaneIndex) == entryCount);
        return sum;
    }
}
