namespace TimeMachine.Client;

/// <summary>The texts about settings of a job type that its schedules cannot have.</summary>
internal static class ScheduleWarnings
{
    public static string NoLane(Type type) =>
        $"The jobs of a schedule do not get the lane of {type.Name}, so they can run beside the jobs of that lane. "
        + "To keep all jobs of the type apart, set the option Exclusive of AddJobType.";

    public static string NoTime(Type type) =>
        $"A middleware has set Delay or TriggerTime for a schedule of {type.Name}. Only its Recurrence sets its times.";

    public static string NoTags(Type type) =>
        $"A schedule does not get the tags of {type.Name}, because the cluster would refuse them. {JobSpecTags.Rules}";

    public static string NoMiddleware(Type type) =>
        $"No ISchedulingMiddleware runs for a declared schedule of {type.Name}. If it needs one, use RepeatAsync.";
}
