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
}
