using TimeMachine.Client;

namespace Shop;

public class Pager : JobHandler<JobNotification>
{
    public static void AddTo(TimeMachineBuilder builder) => builder
        .AddRoute("alerts", RouteSpec.ForWorkers)
        .AddHandler<JobNotification, Pager>()
        .AddWorker("alerts");

    public override Task<JobOutcome> HandleAsync(
        JobNotification job, AttemptContext context, CancellationToken cancellationToken)
    {
        Console.WriteLine($"{job.Kind}: {job.Collection}/{job.JobId ?? job.ScheduleId}");
        return Task.FromResult(JobOutcome.Done);
    }
}
