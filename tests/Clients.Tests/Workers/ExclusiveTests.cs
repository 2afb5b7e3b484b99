using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace TimeMachine.Clients.Tests.Workers;

/// <summary>Two instances of an application share a test server. The test makes each pull, and ends each handler.
/// </summary>
public sealed class ExclusiveTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly List<ServiceProvider> _providers = [];
    private readonly ConcurrentQueue<string> _begun = new();
    private readonly LogLines _log = new();
    private readonly FakeTimeProvider _clientTime = new();
    private TimeMachineTestServer _cluster = null!;
    private Instance _first = null!;
    private Instance _second = null!;
    private Func<Task<JobOutcome>> _work = () => Task.FromResult(JobOutcome.Done);

    private IJobScheduler Jobs => _providers[0].GetRequiredService<IJobScheduler>();

    public async ValueTask InitializeAsync()
    {
        _cluster = await TimeMachineTestServer.StartAsync();
        foreach (var route in (string[])["scan", "cleanup", "backup", ClusterLock.Home])
        {
            await _cluster.Client.Routes().PutAsync(route, RouteSpec.ForWorkers);
        }

        _first = CreateInstance();
        _second = CreateInstance();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var provider in _providers)
        {
            await provider.DisposeAsync();
        }

        await _cluster.DisposeAsync();
        _log.Dispose();
    }

    [Theory]
    [InlineData("code")]
    [InlineData("lane")]
    [InlineData("schedule")]
    [InlineData("manual run")]
    [InlineData("backfill")]
    public async Task A_job_waits_for_another_instance_without_using_an_attempt(string source)
    {
        await Jobs.EnqueueAsync(new Scan(), "running");
        var running = await BeginAsync(_first.Scans);
        await CreateScanAsync(source);

        await _second.Scans.RunOneAsync();
        var blocked = await Jobs.ListAsync<Scan>(new() { State = JobState.Scheduled }).SingleAsync();
        await running.EndAsync(JobOutcome.Done);
        await _second.Scans.RunOneAsync();

        Assert.Equal(0, blocked.Details.AttemptCount);
        Assert.Equal(["running 1", $"{blocked.Details.Id} 1"], _begun);
        Assert.Empty(_log);
    }

    [Fact]
    public async Task Types_wait_for_each_other_only_within_their_group()
    {
        await Jobs.EnqueueAsync(new Scan(), "scan");
        await Jobs.EnqueueAsync(new Cleanup(), new NewJobOptions { Id = "cleanup", Mode = DeliveryMode.AtMostOnce });
        await Jobs.EnqueueAsync(new Backup(), "backup");
        var running = await BeginAsync(_first.Scans);

        await _first.Cleanups.RunOneAsync();
        await _second.Cleanups.RunOneAsync();
        await _first.Backups.RunOneAsync();
        await running.EndAsync(JobOutcome.Done);
        var begunBefore = _begun.ToList();
        await _first.Cleanups.RunOneAsync();

        Assert.Equal(["scan 1", "backup 1"], begunBefore);
        Assert.Equal(["scan 1", "backup 1", "cleanup 1"], _begun);
        Assert.Empty(await _cluster.Client.Jobs(ClusterLock.Home).ListAsync(new() { State = JobState.Scheduled })
            .ToListAsync());
    }

    [Fact]
    public async Task A_job_that_waits_for_its_time_or_for_a_retry_blocks_no_other()
    {
        await Jobs.ScheduleAsync(new Scan(), 720 * Hour, "next-month");
        await Jobs.EnqueueAsync(new Scan(), "failing");
        await (await BeginAsync(_first.Scans)).EndAsync(JobOutcome.RetryAfter(Hour));
        await Jobs.EnqueueAsync(new Cleanup(), "cleanup");

        await _second.Cleanups.RunOneAsync();

        Assert.Equal(["failing 1", "cleanup 1"], _begun);
    }

    [Fact]
    public async Task A_cancelled_job_blocks_the_others_until_its_attempt_has_ended()
    {
        await Jobs.EnqueueAsync(new Scan(), "scan");
        var running = await BeginAsync(_first.Scans);
        await Jobs.CancelAsync<Scan>("scan");
        await Jobs.EnqueueAsync(new Cleanup(), "cleanup");

        await _second.Cleanups.RunOneAsync();
        await running.EndAsync(JobOutcome.Done);

        Assert.Equal(["scan 1"], _begun);
    }

    [Fact]
    public async Task After_a_lost_lease_only_the_instance_with_the_running_handler_stays_blocked()
    {
        await Jobs.EnqueueAsync(new Scan(), "scan");
        var hanging = await BeginAsync(_first.Scans);
        await _cluster.AdvanceAsync(Hour);
        await Jobs.EnqueueAsync(new Cleanup(), "cleanup");

        await _first.Cleanups.RunOneAsync();
        var begunBeside = _begun.ToList();
        await _second.Cleanups.RunOneAsync();
        await hanging.EndAsync(JobOutcome.Done);

        Assert.Equal(["scan 1"], begunBeside);
        Assert.Equal(["scan 1", "cleanup 1"], _begun);
    }

    [Fact]
    public async Task A_retry_takes_over_the_lock_and_the_earlier_attempt_cannot_free_it()
    {
        await Jobs.EnqueueAsync(new Scan(), "scan");
        var hanging = await BeginAsync(_first.Scans);
        await _cluster.AdvanceAsync(Hour);
        var retry = await BeginAsync(_second.Scans);
        await Jobs.EnqueueAsync(new Cleanup(), "cleanup");

        await hanging.EndAsync(JobOutcome.Done);
        await _first.Cleanups.RunOneAsync();
        await retry.EndAsync(JobOutcome.Done);

        Assert.Equal(["scan 1", "scan 2"], _begun);
        Assert.Contains("outlived its attempt", Assert.Single(_log), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_earlier_attempt_does_not_take_the_lock_from_a_later_one()
    {
        await Jobs.EnqueueAsync(new Scan(), "scan");
        PulledJob? attempt = null;
        await _cluster.Client.Worker("scan").RunOneAsync(KeepAsync, default);
        var locks = new ClusterLock(_cluster.Client, "library");

        Assert.NotNull(await locks.TryTakeAsync(attempt!, default));
        Assert.Null(await locks.TryTakeAsync(attempt! with { Fence = attempt.Fence - 1 }, default));

        async Task<JobOutcome> KeepAsync(PulledJob job, CancellationToken token)
        {
            attempt = job;
            return await _work();
        }
    }

    [Fact]
    public async Task A_restored_lock_with_a_fence_of_the_old_cluster_does_not_block_its_own_job_for_ever()
    {
        await Jobs.EnqueueAsync(new Scan(), "scan");
        var meta = """{"collection":"scan","id":"scan","fence":1000000000000}""";
        await _cluster.Client.Jobs(ClusterLock.Home)
            .CreateAsync(new() { Id = "library", Route = ClusterLock.Home, Meta = meta, Delay = Hour });

        await _first.Scans.RunOneAsync();
        await _first.Scans.RunOneAsync();

        Assert.Equal(["scan 1"], _begun);
    }

    [Fact]
    public async Task Of_instances_that_pull_at_once_only_one_begins()
    {
        var workers = Enumerable.Range(0, 6).Select(_ => CreateInstance().Scans).ToList();
        await Jobs.ScheduleManyAsync(Enumerable.Repeat(new NewJob<Scan>(new(), _cluster.Time.GetUtcNow()), 12));
        for (var round = 1; round <= 5; round++)
        {
            var end = new TaskCompletionSource<JobOutcome>();
            _work = () => end.Task;

            var runs = workers.ConvertAll(worker => worker.RunOneAsync());
            await WaitForAsync(() => runs.Count(run => run.IsCompleted) + _begun.Count - (round - 1) >= runs.Count);

            end.SetResult(JobOutcome.Done);
            await Task.WhenAll(runs);
            Assert.Equal(round, _begun.Count);
        }
    }

    [Fact]
    public async Task After_a_long_turn_an_instance_leaves_the_group_to_the_others_for_a_moment()
    {
        await Jobs.ScheduleManyAsync(Enumerable.Repeat(new NewJob<Scan>(new(), _cluster.Time.GetUtcNow()), 3));
        await Jobs.EnqueueAsync(new Cleanup(), "cleanup");
        for (var count = 0; count < 2; count++)
        {
            var running = await BeginAsync(_first.Scans);
            _clientTime.Advance(TimeSpan.FromSeconds(15));
            await running.EndAsync(JobOutcome.Done);
        }

        await _first.Scans.RunOneAsync();
        await _second.Cleanups.RunOneAsync();
        _clientTime.Advance(TimeSpan.FromSeconds(2));
        await _first.Scans.Worker.Parts.Exclusive!.WaitAsync(default).WaitAsync(Patience);
        await _first.Scans.RunOneAsync();

        Assert.Equal((2, 4), (_begun.ToList().IndexOf("cleanup 1"), _begun.Count));
    }

    [Fact]
    public async Task Hosted_workers_do_not_pull_while_they_are_blocked_and_go_on_afterwards()
    {
        const int BackupCount = 40;
        var end = new TaskCompletionSource<JobOutcome>();
        _work = () => _begun.Count == 1 ? end.Task : Task.FromResult(JobOutcome.Done);
        using var first = await StartHostAsync();
        await Jobs.EnqueueAsync(new Scan(), "scan");
        await WaitForAsync(() => !_begun.IsEmpty);
        using var second = await StartHostAsync();

        // The backups measure the time in which a worker that did not pause would pull again and again.
        await Jobs.EnqueueAsync(new Cleanup(), "cleanup");
        for (var count = 1; count <= BackupCount; count++)
        {
            await Jobs.ScheduleAsync(new Backup(), TimeSpan.Zero);
            await WaitForAsync(() => _begun.Count > count);
        }

        var pullCount = _cluster.Deliveries.Count(delivery => delivery.JobId == "cleanup");
        var hasWaited = !_begun.Contains("cleanup 1");
        end.SetResult(JobOutcome.Done);
        await first.StopAsync();
        await WaitForAsync(() => _begun.Contains("cleanup 1"));
        await second.StopAsync();

        Assert.True(hasWaited);
        Assert.Equal(0, pullCount);
    }

    [Fact]
    public async Task A_worker_that_cannot_take_the_lock_runs_nothing_and_says_why()
    {
        var broken = new JobSpec { Id = "library", Route = ClusterLock.Home, Meta = "{}", Delay = Hour };
        await _cluster.Client.Jobs(ClusterLock.Home).CreateAsync(broken);
        await Jobs.EnqueueAsync(new Scan(), "scan");

        await _first.Scans.RunOneAsync();

        Assert.Empty(_begun);
        Assert.Equal(JobState.Scheduled, (await Jobs.GetAsync<Scan>("scan"))!.Details.State);
        Assert.Contains("cannot take the lock 'library'", Assert.Single(_log), StringComparison.Ordinal);
        Assert.False(IsHealthy());
        _clientTime.Advance(Hour);
        await WaitForAsync(IsHealthy);

        bool IsHealthy() => !_first.Scans.Worker.Parts.Health.FindProblems().Any();
    }

    [Fact]
    public async Task The_refusal_of_a_schedule_outside_its_lane_names_this_option()
    {
        await using var app = await TestApplication.StartAsync(builder =>
            _log.AddTo(builder.AddJobType<Scan>(() => { }, new() { Lane = _ => "disk" })));

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => app.Jobs.RepeatAsync(new Scan(), new() { Cron = "0 2 * * *" }, "nightly"));

        Assert.Contains("the option Exclusive", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("{library}", null)]
    [InlineData("library", "https://shop.example/hook")]
    public void An_invalid_name_and_a_webhook_are_refused(string name, string? url)
    {
        var builder = new ServiceCollection().AddTimeMachine(_ => { });
        var options = new JobTypeOptions<Scan>
        {
            Exclusive = name,
            Route = url is null ? null : new RouteSpec { WebhookUrl = url },
        };

        var error = Assert.Throws<ArgumentException>(() => builder.AddJobType(() => { }, options));

        Assert.StartsWith("Exclusive", error.Message, StringComparison.Ordinal);
    }

    private static async Task WaitForAsync(Func<bool> condition)
    {
        using var patience = new CancellationTokenSource(Patience);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (!condition())
        {
            await timer.WaitForNextTickAsync(patience.Token);
        }
    }

    private async Task CreateScanAsync(string source)
    {
        var (now, schedules) = (_cluster.Time.GetUtcNow(), Jobs.SchedulesOf<Scan>());
        var at = source == "schedule" ? now.AddSeconds(1) : now.AddDays(-1);
        await Jobs.RepeatAsync(new Scan(), new() { Every = 48 * Hour, AnchorAt = at }, "nightly");
        await (source switch
        {
            "code" => Jobs.EnqueueAsync(new Scan(), "button"),
            "lane" => Jobs.ScheduleAsync(new Scan(), new NewJobOptions { Lane = "disk" }),
            "schedule" => _cluster.AdvanceAsync(TimeSpan.FromSeconds(1)),
            "manual run" => schedules.RunAsync("nightly"),
            _ => schedules.BackfillAsync("nightly", at, now),
        });
    }

    /// <summary>Pulls a job, and returns when its handler is running.</summary>
    private async Task<Running> BeginAsync(Stepped worker)
    {
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var end = new TaskCompletionSource<JobOutcome>(TaskCreationOptions.RunContinuationsAsynchronously);
        var usual = _work;
        _work = () =>
        {
            _work = usual;
            begun.SetResult();
            return end.Task;
        };
        var run = worker.RunOneAsync();
        await Task.WhenAny(begun.Task, run).WaitAsync(Patience);
        Assert.True(begun.Task.IsCompleted, "The job has not begun.");
        return new Running(end, run);
    }

    private void AddTypes(IServiceCollection services)
    {
        var builder = services.AddLogging().AddTimeMachine(options => options.Urls.Add(_cluster.Url));
        builder.UseDefaults(new() { HandlersMax = 2, Worker = new() { Slots = 8 } });
        builder.AddJobType<Scan>(WorkAsync, new() { Name = "scan", Exclusive = "library" });
        builder.AddJobType<Cleanup>(WorkAsync, new() { Name = "cleanup", Exclusive = "library" });
        builder.AddJobType<Backup>(WorkAsync, new() { Name = "backup", Exclusive = "tapes" });
        _log.AddTo(builder);
    }

    private async Task<IHost> StartHostAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        AddTypes(builder.Services);
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private Instance CreateInstance()
    {
        var services = new ServiceCollection();
        AddTypes(services.Configure<TimeMachineOptions>(options => options.RetryClock = _clientTime));
        var provider = services.BuildServiceProvider();
        _providers.Add(provider);
        var workers = provider.GetServices<RegisteredWorker>().Select(worker => worker.Create(provider))
            .Select(created => new Stepped(created.Worker, created.Handler))
            .ToList();
        return new Instance(workers[0], workers[1], workers[2]);
    }

    private Task<JobOutcome> WorkAsync(AttemptContext context)
    {
        _begun.Enqueue($"{context.JobId} {context.Attempt}");
        return _work();
    }

    private sealed record Instance(Stepped Scans, Stepped Cleanups, Stepped Backups);

    private sealed record Stepped(JobWorker Worker, JobHandler Handler)
    {
        public async Task RunOneAsync() => Assert.True(await Worker.RunOneAsync(Handler, default), "No job is due.");
    }

    private sealed record Running(TaskCompletionSource<JobOutcome> End, Task Run)
    {
        public Task EndAsync(JobOutcome outcome)
        {
            End.SetResult(outcome);
            return Run.WaitAsync(Patience);
        }
    }

    private sealed record Scan;

    private sealed record Cleanup;

    private sealed record Backup;
}
