using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Jobs;

/// <content>Reads lanes.</content>
public sealed partial class JobStateMachine
{
    /// <summary>The number of jobs that wait for a place in their lanes.</summary>
    public long ParkedCount => Jobs.Lanes.ParkedCount;

    /// <summary>The blocker is the job that has held its place longest.</summary>
    private JobView WithLane(JobView view, JobRow row) => FindLaneOf(view.Key, row) is not { } lane ? view : view with
    {
        Content = view.Content with { Lane = lane.Terms },
        Blocker = row.IsParked && lane.Holders is [var first, ..] ? first.Position.Job : default,
    };

    /// <summary>A restore takes a lane's limits from its jobs, but the job that has set them may be gone.</summary>
    private JobRow WithLimitsOfLane(JobKey key, JobRow row) =>
        FindLaneOf(key, row) is { } lane ? row with { Content = row.Content with { Lane = lane.JobTerms } } : row;

    private LaneRow? FindLaneOf(JobKey key, JobRow row) => row.IsInLane ? Jobs.Lanes.Find(LaneRow.KeyOf(key)) : null;
}
