using TimeMachine.Client;

namespace Shop;

public static class Pager
{
    public static void AddTo(TimeMachineBuilder builder)
    {
        builder.AddJobType<JobNotification>(
            (JobNotification job) => Console.WriteLine($"{job.Kind}: {job.Collection}/{job.JobId ?? job.ScheduleId}"),
            new() { Name = "alerts" });
    }
}
