namespace TimeMachine.Clients.Tests.Testing;

/// <summary>An application's workers on the clock of the test server.</summary>
public sealed class WorkerTests
{
    [Fact]
    public async Task Handlers_run_at_their_times_and_a_failure_keeps_its_text()
    {
        await using var cluster = await TimeMachineTestServer.StartAsync();
        var services = new ServiceCollection().AddSingleton<List<string>>();
        services.AddTimeMachine(_ => { })
            .AddJob<Report>("reports", "work").AddHandler<Report, Builder>().AddWorker("work");
        cluster.AddTo(services);
        await using var application = services.BuildServiceProvider();
        await cluster.ConnectWorkersAsync(application);
        var jobs = application.GetRequiredService<IJobScheduler>();
        await jobs.ScheduleAsync(new Report("broken"), TimeSpan.FromDays(30), "a");
        await jobs.RepeatAsync(new Report("daily"), new Recurrence { Every = TimeSpan.FromDays(10) }, "b");

        await cluster.AdvanceAsync(TimeSpan.FromDays(29));
        var early = application.GetRequiredService<List<string>>().ToList();
        await cluster.AdvanceAsync(TimeSpan.FromDays(1.5));

        Assert.DoesNotContain("broken 1", early);
        Assert.Contains("daily 1", early);
        var broken = application.GetRequiredService<List<string>>().FindAll(run => run[0] == 'b');
        Assert.Equal(["broken 1", "broken 2"], broken);
        var job = (await cluster.Client.Jobs("reports").GetAsync("a"))!;
        Assert.Equal(JobState.Dead, job.State);
        Assert.Equal(["no printer", "no paper"], job.Attempts!.Select(attempt => attempt.Message));
    }

    private sealed record Report(string Name);

    private sealed class Builder(List<string> runs) : JobHandler<Report>
    {
        public override Task<JobOutcome> HandleAsync(
            Report job, AttemptContext context, CancellationToken cancellationToken)
        {
            runs.Add($"{job.Name} {context.Attempt}");
            return Task.FromResult(job.Name != "broken" ? JobOutcome.Done
                : context.Attempt == 1 ? throw new IOException("no printer")
                : JobOutcome.Never.Because("no paper"));
        }
    }
}
