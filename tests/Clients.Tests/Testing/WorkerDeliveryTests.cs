namespace TimeMachine.Clients.Tests.Testing;

/// <summary>The attempts of workers in the test server's list.</summary>
public sealed class WorkerDeliveryTests
{
    [Fact]
    public async Task Each_attempt_of_a_connected_worker_is_listed_with_its_outcome_and_error()
    {
        await using var cluster = await TimeMachineTestServer.StartAsync();
        var services = new ServiceCollection();
        services.AddTimeMachine(_ => { })
            .AddJob<Print>("prints", "work").AddHandler<Print, Printer>().AddWorker("work");
        cluster.AddTo(services);
        await using var application = services.BuildServiceProvider();
        await cluster.ConnectWorkersAsync(application);
        var jobs = application.GetRequiredService<IJobScheduler>();
        var due = cluster.Time.GetUtcNow().AddDays(1);
        await jobs.ScheduleAsync(new Print(1), TimeSpan.FromDays(1), "a");
        await jobs.ScheduleAsync(new Print(0), TimeSpan.FromDays(2), "b");

        await cluster.AdvanceAsync(TimeSpan.FromDays(3));

        Assert.Equal(
            ["a Failed no printer", "a Postponed warming up", "a Done ", "b GivenUp no pages"],
            cluster.Deliveries.Select(one => $"{one.JobId} {one.Outcome} {one.Error}"));
        var first = cluster.Deliveries[0];
        Assert.IsType<IOException>(first.Exception);
        Assert.Equal(("prints", "work", 1), (first.Collection, first.Route, first.Attempt));
        Assert.Equal((due, due), (first.TriggerTime, first.SentAt));
        Assert.Equal("""{"pages":1}""", first.Meta);
        Assert.All(cluster.Deliveries.Skip(1), later => Assert.Null(later.Exception));
    }

    [Fact]
    public async Task A_job_that_another_program_has_pulled_is_listed_before_its_report()
    {
        await using var cluster = await TimeMachineTestServer.StartAsync();
        await cluster.Client.Routes().PutAsync("work", RouteSpec.ForWorkers);
        var job = new JobSpec { Id = "a", Route = "work", Meta = "1", Delay = TimeSpan.Zero };
        await cluster.Client.Jobs("c").CreateAsync(job);
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(1));

        var path = RestPath.Of("route", cluster.Client.Database, "work", "pull");
        await cluster.Client.SendAsync(new(HttpMethod.Post, path, """{"max":1}"""));

        var pulled = Assert.Single(cluster.Deliveries);
        Assert.Equal("a", pulled.JobId);
        Assert.Null(pulled.Outcome);
    }

    private sealed record Print(int Pages);

    private sealed class Printer : JobHandler<Print>
    {
        public override Task<JobOutcome> HandleAsync(
            Print job, AttemptContext context, CancellationToken cancellationToken) =>
            Task.FromResult((job.Pages, context.Attempt) switch
            {
                (0, _) => JobOutcome.Never.Because("no pages"),
                (_, 1) => throw new IOException("no printer"),
                (_, 2) => JobOutcome.Postpone(TimeSpan.FromMinutes(1)).Because("warming up"),
                _ => JobOutcome.Done,
            });
    }
}
