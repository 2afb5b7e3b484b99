namespace TimeMachine.Client;

/// <summary>Checks that the jobs of a schedule can be in their lane. A schedule writes its jobs in its own partition,
/// which its collection and its id select. So the lane must have that collection, and that id as its key.</summary>
internal static class ScheduleLane
{
    /// <exception cref="InvalidOperationException">The jobs would run beside the other jobs of the lane.</exception>
    public static JobLane? Checked(JobLane? lane, JobType type, string id)
    {
        const string Otherwise = "schedule a type without a lane, whose handler schedules this job. To keep all "
            + "jobs of the type apart, use the option Exclusive instead of a lane.";
        if (lane is not null && type.Shared is not null)
        {
            throw new InvalidOperationException(
                $"The schedule '{id}' cannot put its jobs into a lane, because {type.DataType.Name} shares its lanes. "
                + $"Instead, {Otherwise}");
        }

        if (lane is not null && lane.Key != id)
        {
            throw new InvalidOperationException(
                $"The schedule '{id}' cannot put its jobs into the lane '{lane.Key}' of {type.DataType.Name}. A lane "
                + $"has at most one schedule, whose id is the lane's key. Use '{lane.Key}' as the schedule's id, and "
                + $"delete a stored one with the old id. For a further schedule, {Otherwise}");
        }

        return lane;
    }
}
