namespace TimeMachine.Client;

/// <summary>The texts about settings of a job type that its schedules cannot have.</summary>
internal static class ScheduleWarnings
{
    public static string NoTime(Type type) =>
        $"A middleware has set Delay or TriggerTime for a schedule of {type.Name}. Only its Recurrence sets its times.";

    public static string NoMiddleware(Type type) =>
        $"No ISchedulingMiddleware runs for a declared schedule of {type.Name}. If it needs one, use RepeatAsync.";
}
