using Microsoft.Extensions.Time.Testing;

namespace TimeMachine.Clients.Tests.Manual;

/// <summary>A task follows the rules of "Tasks".</summary>
public sealed class TasksPageTests
{
    private PageConsole Console { get; } = new();

    [Fact]
    public async Task The_scan_runs_each_night_and_on_a_button_and_is_not_queued_twice()
    {
        var evening = new FakeTimeProvider(new DateTimeOffset(2030, 1, 1, 20, 0, 0, TimeSpan.Zero));
        await using var app = await TestApplication.StartAsync(AddTasks, evening);

        await PressButtonAsync(app.Jobs);
        await PressButtonAsync(app.Jobs);
        await app.Cluster.AdvanceAsync(TimeSpan.FromHours(7));

        const string Refused = "already waiting or running";
        Assert.Equal(
            ["queued", Refused, "scanning books at 20:00", "scanning books at 02:00", Refused], Console.TakeLines());
    }

    private void AddTasks(TimeMachineBuilder timeMachine)
    {
        var nightly = new Recurrence { Cron = "0 2 * * *", Overlap = OverlapPolicy.Skip, ReplaceRetries = true };
        timeMachine.AddJobType<Scan>(ScanAsync, new()
        {
            Exclusive = "library",
            Timeout = Timeout.InfiniteTimeSpan,
            Retries = new(3, over: TimeSpan.FromMinutes(30)),
            Schedule = new(new Scan("books"), nightly),
        });
        timeMachine.AddJobType<Cleanup>(CleanUp, new() { Exclusive = "library", Retries = RetryPlan.None });
    }

    private async Task PressButtonAsync(IJobScheduler jobs)
    {
        var isQueued = await jobs.EnqueueAsync(new Scan("books"), id: "books");
        Console.WriteLine(isQueued ? "queued" : "already waiting or running");
    }

    private async Task ScanAsync(Scan job, AttemptContext context, IJobScheduler jobs, TimeProvider time)
    {
        Console.WriteLine($"scanning {job.Folder} at {time.GetUtcNow():HH':'mm}");
        if (context.NominalTime is not null)
        {
            await PressButtonAsync(jobs);
        }
    }

    private void CleanUp(Cleanup job) => Console.WriteLine($"cleaning up {job.Folder}");

    private sealed record Scan(string Folder);

    private sealed record Cleanup(string Folder);
}
