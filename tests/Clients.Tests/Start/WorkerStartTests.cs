using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace TimeMachine.Clients.Tests.Start;

/// <summary>When the workers of a host begin. In each test, the job "old" is due before the start.</summary>
public sealed class WorkerStartTests
{
    private static readonly TimeSpan Migration = TimeSpan.FromMinutes(10);

    [Theory]
    [InlineData(StartPhase.Start)]
    [InlineData(StartPhase.Started)]
    public async Task A_due_job_runs_only_after_a_long_migration(StartPhase phase)
    {
        await using var application = await StartingApplication.CreateAsync();

        await application.StartAsync(MigrateAsync, phase);

        Assert.Equal(HealthStatus.Healthy, await application.CheckHealthAsync());
        await application.WaitForAsync("old");
        Assert.Empty(application.Log);

        async Task MigrateAsync()
        {
            await application.Jobs.ScheduleAsync(new Chore("tomorrow"), TimeSpan.FromDays(1));
            await application.PassAsync(Migration);
            Assert.Equal(0, application.PullCount);
            Assert.Equal(HealthStatus.Degraded, await application.CheckHealthAsync());
        }
    }

    [Fact]
    public async Task A_start_that_fails_takes_no_job_even_if_it_has_scheduled_one()
    {
        await using var application = await StartingApplication.CreateAsync();

        await Assert.ThrowsAsync<IOException>(() => application.StartAsync(async () =>
        {
            await application.Jobs.ScheduleAsync(new Chore("new"), TimeSpan.Zero);
            await application.PassAsync(Migration);
            throw new IOException("The migration has failed.");
        }));
        application.Time.Skip(Migration);

        var lookCount = 0;
        await StartingApplication.UntilAsync(() => Task.FromResult(++lookCount == 50 || application.PullCount > 0));
        Assert.Equal(0, application.PullCount);
        Assert.Empty(application.Log);
    }

    [Theory]
    [InlineData("create")]
    [InlineData("set")]
    [InlineData("batch")]
    [InlineData("schedule")]
    [InlineData("other client")]
    public async Task The_job_of_a_long_migration_runs_only_after_the_start(string way)
    {
        await using var application = await StartingApplication.CreateAsync();

        await application.StartAsync(async () =>
        {
            await ScheduleAsync(application, way);
            await application.PassAsync(Migration);
            await application.PassAsync(Migration);
            Assert.Equal(0, application.PullCount);
        });

        await application.WaitForAsync("new");
        Assert.Empty(application.Log);
    }

    [Fact]
    public async Task The_log_says_why_the_workers_wait_even_if_their_services_have_not_started()
    {
        await using var application = await StartingApplication.CreateAsync();
        var migration = new StartStep(() => application.PassAsync(Migration));
        application.Build(services => services.Insert(0, ServiceDescriptor.Singleton<IHostedService>(migration)));

        await application.Host.StartAsync();

        await application.WaitForAsync("old");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Hosted_services_that_are_started_by_hand_run_jobs_at_once(bool hasLifetime)
    {
        await using var application = await StartingApplication.CreateAsync();
        var bare = new ServiceCollection();
        application.AddTo(bare.AddLogging());
        await using var provider = bare.BuildServiceProvider();
        application.Build();
        var services = (hasLifetime ? application.Host.Services : provider).GetServices<IHostedService>().ToList();

        await Task.WhenAll(services.OfType<IHostedLifecycleService>().Select(one => one.StartingAsync(default)));
        await Task.WhenAll(services.Select(one => one.StartAsync(default)));

        await application.WaitForAsync("old");
        await Task.WhenAll(services.Select(one => one.StopAsync(default)));
    }

    [Fact]
    public async Task An_instance_that_runs_no_jobs_schedules_them_and_is_healthy_without_its_handlers_services()
    {
        await using var application = await StartingApplication.CreateAsync();
        application.Build(services => services.AddTimeMachine(options => options.RunsJobs = false)
            .AddJobType((PaymentTimeout job, StartStep unregistered) => { }));

        await application.Host.StartAsync();
        await application.Jobs.ScheduleAsync(new Chore("new"), TimeSpan.Zero);

        Assert.Equal(HealthStatus.Healthy, await application.CheckHealthAsync());
        await application.Host.StopAsync();
        Assert.Equal(0, application.PullCount);
        Assert.Empty(application.Log);
    }

    [Fact]
    public async Task A_test_server_leaves_the_jobs_of_an_instance_that_runs_none()
    {
        await using var application = await StartingApplication.CreateAsync();
        application.Build(services =>
        {
            services.AddTimeMachine(options => options.RunsJobs = false);
            application.Cluster.AddTo(services);
        });
        await application.Host.StartAsync();

        await application.Cluster.ConnectWorkersAsync(application.Host.Services);
        await application.Cluster.AdvanceAsync(Migration);

        Assert.Equal(JobState.Scheduled, (await application.ReadOldAsync()).State);
    }

    private static async Task ScheduleAsync(StartingApplication application, string way)
    {
        var jobs = application.Jobs;
        var chore = new Chore("new");
        if (way == "schedule")
        {
            await jobs.RepeatAsync(chore, new() { Every = TimeSpan.FromDays(1) }, "daily");
        }

        await (way switch
        {
            "create" => jobs.ScheduleAsync(chore, TimeSpan.Zero),
            "set" => jobs.SetAsync(chore, TimeSpan.Zero, "a/b %41"),
            "batch" => jobs.ScheduleManyAsync([new NewJob<Chore>(chore, application.Cluster.Time.GetUtcNow())]),
            "other client" => application.Cluster.Client.Jobs("chores")
                .CreateAsync(new() { Route = "work", Meta = """{"name":"new"}""", Delay = TimeSpan.Zero }),
            _ => (Task)jobs.SchedulesOf<Chore>().RunAsync("daily"),
        });
    }
}
