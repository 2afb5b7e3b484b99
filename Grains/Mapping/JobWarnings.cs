using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Mapping;

/// <summary>The warnings about changes of jobs. They name no job or key, so that a client can log each text once.
/// </summary>
internal static class JobWarnings
{
    public const string SkippedLane = "It has skipped scheduled jobs of lanes, which would have lost their order. "
        + "Use a bulk move, or run these jobs one by one.";

    private const string TimeWasRaised = "The cluster's clock has stepped back, so the job got the later trigger time "
        + "of the job before it in its lane. To send the lane's jobs earlier, move them with a bulk operation.";

    private const string LimitsAreFixed = "The job's concurrency and gap_ms do not apply, because its lane has fixed "
        + "limits. Change these with PUT /lane.";

    private const string LeftLane = "The job has left its lane, and can run beside the lane's jobs. "
        + "To keep it there, name the lane when you replace it.";

    private const string KeyInside = "The id does not begin with its lane's key, so a search for the lane by id_prefix "
        + "will not find the job.";

    /// <summary>Returns the warning about a job that was written; null if there is none.</summary>
    public static string? OfWrite(JobSpec job, JobWarning warning)
    {
        var text = warning switch
        {
            JobWarning.LimitsAreFixed => LimitsAreFixed,
            JobWarning.LeftLane => LeftLane,
            JobWarning.TimeWasRaised => TimeWasRaised,
            _ => null,
        };
        var isKeyInside = job is { Lane: not null, Id: [not '{', ..] };
        return isKeyInside ? $"{text} {KeyInside}".TrimStart() : text;
    }

    /// <summary>Returns why its lane keeps a job from beginning now; null if it does not.</summary>
    public static string? OfLane(Job job, long nowMs) => job switch
    {
        { WaitsInLane: true } => "The job waits for a place in its lane.",
        { Lane.GapMs: > 0 } when job.DueMs > nowMs => "The job waits for the end of its lane's gap.",
        _ => null,
    };
}
