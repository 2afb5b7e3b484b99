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
            await application.PassAsync(TimeSpan.FromSeconds(8));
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
    public async Task A_start_that_waits_for_its_own_job_gets_only_that_job_after_a_warning(string way)
    {
        var route = RouteSpec.ForWorkers with { Mode = DeliveryMode.AtMostOnce };
        await using var application = await StartingApplication.CreateAsync(route);

        await application.StartAsync(async () =>
        {
            await ScheduleAsync(application, way);
            await application.PassAsync(ApplicationStart.Patience);
            await application.WaitForAsync("new");
            await StartingApplication.UntilAsync(async () => await IsIdleAsync(application));
            Assert.Equal(["new"], application.Handled);
        });

        Assert.Single(application.Log, line => line.Contains("may be waiting for a job", StringComparison.Ordinal));
        Assert.Equal(0, (await application.ReadOldAsync()).AttemptCount);
        await application.Cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        await application.WaitForAsync("old");
    }

    [Fact]
    public async Task A_start_can_wait_for_the_first_run_of_its_own_schedule()
    {
        var period = TimeSpan.FromHours(1);
        await using var application = await StartingApplication.CreateAsync();

        await application.StartAsync(async () =>
        {
            await application.Jobs.RepeatAsync(new Chore("new"), new() { Every = period }, "hourly");
            await application.PassAsync(ApplicationStart.Patience);
            Assert.Equal(0, application.PullCount);
            await application.Cluster.AdvanceAsync(period);
            await application.PassAsync(ApplicationStart.Patience);
            await application.WaitForAsync("new");
            Assert.Equal(["new"], application.Handled);
        });
    }

    [Fact]
    public async Task A_start_can_wait_for_a_job_of_another_client_which_runs_after_five_minutes()
    {
        await using var application = await StartingApplication.CreateAsync();

        await application.StartAsync(async () =>
        {
            var job = new JobSpec { Route = "work", Meta = """{"name":"new"}""", Delay = TimeSpan.FromMinutes(1) };
            await application.Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
            await application.Cluster.Client.Jobs("chores").CreateAsync(job);
            await application.Cluster.AdvanceAsync(TimeSpan.FromMinutes(2));
            await application.PassAsync(TimeSpan.Zero);
            Assert.Equal(0, application.PullCount);
            await application.PassAsync(2 * OwnJobSearch.OtherClientPatience);
            await application.WaitForAsync("new");
            Assert.Equal(["new"], application.Handled);
        });
    }

    [Fact]
    public async Task A_start_can_wait_for_the_job_that_already_has_its_id()
    {
        await using var application = await StartingApplication.CreateAsync();

        await application.StartAsync(async () =>
        {
            await Assert.ThrowsAsync<TimeMachineException>(
                () => application.Jobs.ScheduleAsync(new Chore("new"), TimeSpan.Zero, "old"));
            await application.PassAsync(ApplicationStart.Patience);
            await application.WaitForAsync("old");
        });
    }

    [Fact]
    public async Task A_job_that_another_instance_has_finished_starts_no_worker()
    {
        await using var application = await StartingApplication.CreateAsync();

        await application.StartAsync(async () =>
        {
            await application.Jobs.ScheduleAsync(new Chore("new"), TimeSpan.Zero, "new");
            await application.Cluster.Client.Jobs("chores").CancelAsync("new");
            await application.PassAsync(Migration);
            Assert.Equal(0, application.PullCount);
        });

        Assert.Empty(application.Log);
    }

    [Fact]
    public async Task A_start_whose_job_waits_in_a_lane_also_gets_the_job_in_front_but_later()
    {
        var lane = new JobLane("key");
        await using var application = await StartingApplication.CreateAsync(lane: lane);

        await application.StartAsync(async () =>
        {
            var options = new NewJobOptions { Id = "new", After = TimeSpan.Zero, Lane = lane };
            await application.Jobs.ScheduleAsync(new Chore("new"), options);
            await application.PassAsync(ApplicationStart.Patience);
            Assert.Empty(application.Handled);
            await application.PassAsync(OwnJobSearch.LanePatience);
            await application.WaitForAsync("new");
        });

        Assert.Equal(["old", "new"], application.Handled);
    }

    [Fact]
    public async Task An_old_job_that_might_not_survive_a_decline_runs_early()
    {
        var route = RouteSpec.ForWorkers with { RetryFor = TimeSpan.FromMilliseconds(1) };
        await using var application = await StartingApplication.CreateAsync(route);

        await application.StartAsync(async () =>
        {
            await application.Jobs.ScheduleAsync(new Chore("new"), TimeSpan.Zero);
            await application.PassAsync(ApplicationStart.Patience);
            await application.WaitForAsync("new");
        });

        Assert.Equal(["old", "new"], application.Handled);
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
            _ => (Task)jobs.SchedulesOf<Chore>().RunAsync("daily"),
        });
    }

    /// <summary>Returns whether the worker has stopped pulling again, and has reported its jobs.</summary>
    private static async Task<bool> IsIdleAsync(StartingApplication application)
    {
        var pullCount = application.PullCount;
        await application.PassAsync(TimeSpan.Zero);
        return application.PullCount == pullCount && (await application.ReadOldAsync()).State != JobState.Claimed;
    }
}
