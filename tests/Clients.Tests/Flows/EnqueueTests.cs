namespace TimeMachine.Clients.Tests.Flows;

/// <summary><c>EnqueueAsync</c> runs a job unless it is already waiting or running.</summary>
public sealed class EnqueueTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly Recurrence Nightly = new() { Cron = "0 2 * * *" };

    private readonly List<int> _scanned = [];
    private Func<IJobScheduler, Task> _during = _ => Task.CompletedTask;
    private JobOutcome _outcome = JobOutcome.Done;

    [Theory]
    [InlineData(JobState.Scheduled, false)]
    [InlineData(JobState.Retrying, false)]
    [InlineData(JobState.Succeeded, true)]
    [InlineData(JobState.Dead, true)]
    [InlineData(JobState.Cancelled, true)]
    [InlineData(JobState.Expired, true)]
    public async Task Only_an_unfinished_job_prevents_the_next_whatever_its_data(JobState state, bool isEnqueued)
    {
        await using var app = await StartAsync(new());
        foreach (var library in (int[])[1, 2])
        {
            var id = $"scan-{library}";
            await BringToAsync(app, id, state);

            var result = await app.Jobs.EnqueueAsync(new Scan(library), id);

            var job = (await app.Jobs.GetAsync<Scan>(id))!;
            var expected = isEnqueued ? (true, JobState.Scheduled, library) : (false, state, 1);
            Assert.Equal(expected, (result, job.Details.State, job.Data!.Library));
        }
    }

    [Fact]
    public async Task A_running_job_prevents_the_next()
    {
        await using var app = await StartAsync(new());
        bool? result = null;
        _during = async jobs => result ??= await jobs.EnqueueAsync(new Scan(2), "a");

        Assert.True(await app.Jobs.EnqueueAsync(new Scan(1), "a"));
        await app.Cluster.AdvanceAsync(Hour);

        Assert.False(result);
        Assert.Equal([1], _scanned);
    }

    [Fact]
    public async Task Of_concurrent_calls_exactly_one_creates_a_job()
    {
        await using var app = await StartAsync(new() { Lane = _ => "disk" });
        for (var round = 1; round <= 5; round++)
        {
            var calls = Enumerable.Range(0, 12).Select(call => app.Jobs.EnqueueAsync(new Scan(call % 3), "a"));

            var results = await Task.WhenAll(calls);
            await app.Cluster.AdvanceAsync(Hour);

            Assert.Equal((1, round), (results.Count(isEnqueued => isEnqueued), _scanned.Count));
        }
    }

    [Fact]
    public async Task A_call_that_is_overtaken_after_it_has_seen_the_finished_job_changes_nothing()
    {
        await using var app = await StartAsync(new());
        await BringToAsync(app, "a", JobState.Succeeded);
        using var handler = new BeforePut(() => app.Jobs.EnqueueAsync(new Scan(2), "a"));
        var options = new TimeMachineOptions { Urls = { app.Cluster.Url }, Handler = handler };
        using var slow = new TimeMachineClient(options);
        var job = new JobSpec { Id = "a", Route = "scan", Meta = """{"library":3}""", Delay = TimeSpan.Zero };

        Assert.False(await slow.Jobs("scan").EnqueueAsync(job));
        Assert.Equal(new Scan(2), (await app.Jobs.GetAsync<Scan>("a"))!.Data);
    }

    [Theory]
    [InlineData("scan", 2, false)]
    [InlineData("button", 1, false)]
    [InlineData("button", 2, true)]
    [InlineData("{with}braces", 2, true)]
    public async Task A_run_of_the_schedule_counts_if_it_has_the_id_or_the_data(string id, int library, bool isEnqueued)
    {
        await using var app = await StartAsync(new() { Schedule = new(new Scan(1), Nightly) });
        bool? result = null;
        _during = async jobs => result ??= await jobs.EnqueueAsync(new Scan(library), id);

        await app.Cluster.AdvanceAsync(3 * Hour);

        Assert.Equal(isEnqueued, result);
        Assert.True(await app.Jobs.EnqueueAsync(new Scan(library), id));
    }

    [Fact]
    public async Task A_waiting_manual_run_of_a_repeated_job_counts()
    {
        await using var app = await StartAsync(new());
        await app.Jobs.RepeatAsync(new Scan(7), Nightly, "library-7");

        await app.Jobs.SchedulesOf<Scan>().RunAsync("library-7");

        Assert.False(await app.Jobs.EnqueueAsync<object>(new Scan(7), "library-7"));
        Assert.True(await app.Jobs.EnqueueAsync<object>(new Scan(8), "library-8"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("disk")]
    public async Task An_enqueue_takes_one_request_while_no_schedule_has_a_run(string? lane)
    {
        using var counter = new RequestCounter();
        await using var app = await StartAsync(new() { Schedule = new(new Scan(1), Nightly) });
        var services = new ServiceCollection().AddLogging();
        services.AddTimeMachine(options => options.Urls.Add(app.Cluster.Url)).AddJob<Scan>("scan", "scan");
        services.Configure<TimeMachineOptions>(options => options.Handler = counter);
        await using var producer = services.BuildServiceProvider();
        var job = new NewJobOptions { Id = "counted", Lane = lane is null ? null : new(lane) };

        Assert.True(await producer.GetRequiredService<IJobScheduler>().EnqueueAsync(new Scan(1), job));

        Assert.EndsWith("/scan", Assert.Single(counter.Paths), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_id_is_required_and_the_error_for_a_used_one_names_the_remedy()
    {
        await using var app = await StartAsync(new());
        await BringToAsync(app, "a", JobState.Succeeded);

        var error = await Assert.ThrowsAsync<TimeMachineException>(
            () => app.Jobs.ScheduleAsync(new Scan(1), TimeSpan.Zero, "a"));

        Assert.Contains("EnqueueAsync", error.Message, StringComparison.Ordinal);
        await Assert.ThrowsAnyAsync<ArgumentException>(() => app.Jobs.EnqueueAsync(new Scan(1), new NewJobOptions()));
    }

    private async Task BringToAsync(TestApplication app, string id, JobState state)
    {
        _outcome = state switch
        {
            JobState.Retrying => JobOutcome.RetryAfter(Hour),
            JobState.Dead => JobOutcome.Never,
            _ => JobOutcome.Done,
        };
        var options = state switch
        {
            JobState.Scheduled or JobState.Cancelled => new NewJobOptions { After = Hour },
            JobState.Expired => new NewJobOptions { At = app.Cluster.Time.GetUtcNow() - Hour, ExpireAfter = Hour / 2 },
            _ => new NewJobOptions(),
        };
        await app.Jobs.ScheduleAsync(new Scan(1), options with { Id = id });
        if (state == JobState.Cancelled)
        {
            await app.Jobs.CancelAsync<Scan>(id);
        }

        await app.Cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        Assert.Equal(state, (await app.Jobs.GetAsync<Scan>(id))!.Details.State);
    }

    private Task<TestApplication> StartAsync(JobTypeOptions<Scan> options) =>
        TestApplication.StartAsync(builder => builder.AddJobType(ScanAsync, options with { Name = "scan" }));

    private async Task<JobOutcome> ScanAsync(Scan job, IJobScheduler jobs)
    {
        _scanned.Add(job.Library);
        await _during(jobs);
        return _outcome;
    }

    private sealed record Scan(int Library);

    /// <summary>Notes the requests for jobs and schedules.</summary>
    private sealed class RequestCounter() : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
    {
        public System.Collections.Concurrent.ConcurrentQueue<string> Paths { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.RequestUri!.Segments is [_, "job/" or "schedule/", ..])
            {
                Paths.Enqueue(request.RequestUri.AbsolutePath);
            }

            return base.SendAsync(request, cancellationToken);
        }
    }

    private sealed class BeforePut(Func<Task> action) : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Method == HttpMethod.Put)
            {
                await action();
            }

            return await base.SendAsync(request, cancellationToken);
        }
    }
}
