using TimeMachine.Client;

namespace TimeMachine.BenchmarkWeb;

/// <summary>A local node, as in the README's first job.</summary>
internal sealed class LocalJobs(IJobScheduler scheduler) : IJobs
{
    public static string AddTo(IServiceCollection services, string directory)
    {
        services.AddTimeMachine().UseLocalNode(directory)
            .AddJobType(static (Reminder job) => Handler.RunAsync(job.Text));
        services.AddSingleton<IJobs, LocalJobs>();
        return $"TimeMachine.Local {IJobs.VersionOf<IJobScheduler>()}";
    }

    public Task CreateAsync(string text, DateTimeOffset due) => scheduler.ScheduleAsync(new Reminder(text), due);

    internal sealed record Reminder(string Text);
}
