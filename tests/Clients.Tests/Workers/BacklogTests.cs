using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using TimeMachine.Clients.Tests.Client;

namespace TimeMachine.Clients.Tests.Workers;

/// <summary>No timer and no needless request stands between the jobs of a backlog.</summary>
public sealed class BacklogTests
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan PullInterval = TimeSpan.FromMilliseconds(77);

    private int _jobCount;

    [Theory]
    [InlineData(null, null, false)]
    [InlineData("customer", null, true)]
    [InlineData(null, 4, true)]
    public async Task A_pull_says_whether_other_jobs_wait_for_its_reports(string? lane, int? concurrency, bool awaits)
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await server.Client.Routes().PutAsync("r", RouteSpec.ForWorkers with { Concurrency = concurrency });
        var job = new JobSpec { Id = "a", Route = "r", Meta = "1", Delay = TimeSpan.Zero, Lane = lane };
        await server.Client.Jobs("c").CreateAsync(job);

        // A route with a concurrency gets its permit only after a first pull.
        var pulled = new PulledJobs([]);
        for (var count = 0; count < 100 && pulled.Jobs is []; count++)
        {
            await server.AdvanceAsync(TimeSpan.FromMilliseconds(20));
            pulled = await server.Client.Worker("r").Parts.Calls.PullOneAsync("w", default);
        }

        Assert.Single(pulled.Jobs);
        Assert.Equal(awaits, pulled.AwaitsReports);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Reports_and_pulls_pause_only_if_no_job_waits_for_them(bool awaitsReports)
    {
        using var nodes = new AnsweredNodes();
        using var client = new TimeMachineClient(
            new() { Urls = { "http://a" }, Handler = nodes, RetryClock = nodes.Time });
        using var stop = new CancellationTokenSource();
        var worker = client.Worker("r", new() { PullInterval = PullInterval });
        var run = worker.RunAsync((_, _) => Task.FromResult(JobOutcome.Done), stop.Token);

        foreach (var id in (string[])["a", "b"])
        {
            (await nodes.NextAsync("pull")).Respond(ReceiptTests.JobsOf([id], awaitsReceipts: false, awaitsReports));
            (await nodes.NextAsync("settle")).Respond(new { results = new[] { new { status = "settled" } } });
        }

        await stop.CancelAsync();
        nodes.EndPulls();
        await run.WaitAsync(AnsweredNodes.Patience);
        Assert.Equal(!awaitsReports, nodes.Time.TimerLengths.Contains(ReportInterval));
        Assert.Equal(!awaitsReports, nodes.Time.TimerLengths.Contains(PullInterval));
    }

    [Fact]
    public async Task A_report_that_unblocks_jobs_ends_the_pause_after_empty_pulls()
    {
        using var nodes = new AnsweredNodes();
        using var client = new TimeMachineClient(new() { Urls = { "http://a" }, Handler = nodes });
        using var slots = new HandlerSlots(4);
        var calls = client.Worker("r").Parts.Calls;
        var puller = new Puller(new("r", new(), calls, new FakeTimeProvider(), new(Slots: slots)), default, default);
        nodes.EndPulls();
        await puller.TryPullAsync(freeCount: 1, offersReceipts: true);
        await puller.TryPullAsync(freeCount: 1, offersReceipts: true);
        var pause = puller.WaitAsync();
        Assert.False(pause.IsCompleted);

        puller.OnJobsUnblocked();

        Assert.Equal(1, await pause.WaitAsync(AnsweredNodes.Patience));
    }

    [Fact]
    public async Task An_exclusive_backlog_passes_its_lock_on_with_one_write_and_frees_it_at_its_end()
    {
        const int JobCount = 20;
        await using var server = await TimeMachineTestServer.StartAsync();
        using var requests = new LockRequests();
        var begun = new ConcurrentQueue<string>();
        using var host = await BuildHostAsync(server, requests, context =>
        {
            begun.Enqueue(context.JobId);
            return Task.CompletedTask;
        }, new KeepingClock());
        await CreateAsync(server, "scan", JobCount);

        await host.StartAsync();
        await requests.Freed.Task.WaitAsync(AnsweredNodes.Patience);
        await host.StopAsync();

        Assert.Equal(JobCount, begun.Distinct().Count());
        Assert.Equal(JobCount + 1, requests.Methods.Count(method => method != HttpMethod.Get));
        Assert.Equal(2, requests.Methods.Count(method => method == HttpMethod.Get));
    }

    [Fact]
    public async Task An_exclusive_worker_that_cannot_report_frees_its_lock()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        using var requests = new LockRequests { HoldsReports = true };
        using var host = await BuildHostAsync(server, requests, _ => Task.CompletedTask);
        await CreateAsync(server, "scan", count: 5);

        await host.StartAsync();
        await requests.Freed.Task.WaitAsync(AnsweredNodes.Patience);
        await host.StopAsync();

        Assert.Contains(HttpMethod.Delete, requests.Methods);
    }

    [Fact]
    public async Task An_exclusive_backlog_does_not_starve_another_type_of_its_application()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        using var requests = new LockRequests();
        var cleanup = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var scanCount = 0;
        using var host = await BuildHostAsync(server, requests, async context =>
        {
            if (context.JobId.StartsWith("cleanup", StringComparison.Ordinal))
            {
                cleanup.TrySetResult();
                return;
            }

            // The backlog never ends.
            await CreateAsync(server, "scan", count: 1);
            await CreateAsync(server, "cleanup", count: ++scanCount == 3 ? 1 : 0);
        });
        await CreateAsync(server, "scan", count: 1);

        await host.StartAsync();
        await cleanup.Task.WaitAsync(AnsweredNodes.Patience);
        await host.StopAsync();

        Assert.True(scanCount >= 3);
    }

    private async Task CreateAsync(TimeMachineTestServer server, string route, int count)
    {
        for (var index = 0; index < count; index++)
        {
            await server.Client.Jobs(route).CreateAsync(
                new() { Id = $"{route}-{++_jobCount}", Route = route, Meta = "{}", Delay = TimeSpan.Zero });
        }
    }

    private static async Task<IHost> BuildHostAsync(
        TimeMachineTestServer server, HttpMessageHandler handler, Func<AttemptContext, Task> work,
        TimeProvider? clock = null)
    {
        await server.Client.Routes().PutAsync("scan", RouteSpec.ForWorkers);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var jobs = builder.Services.AddTimeMachine(options =>
        {
            options.Urls.Add(server.Url);
            options.Handler = handler;
            options.RetryClock = clock ?? options.RetryClock;
        });
        jobs.AddJobType<Scan>(work, new() { Name = "scan", Exclusive = "library" });
        jobs.AddJobType<Cleanup>(work, new() { Name = "cleanup", Exclusive = "library" });
        return builder.Build();
    }

    private sealed record Scan;

    private sealed record Cleanup;

    /// <summary>A kept lock never expires, so a slow machine causes no further writes.</summary>
    private sealed class KeepingClock : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(
                callback, state, dueTime == ExclusiveWorker.KeepMax ? Timeout.InfiniteTimeSpan : dueTime, period);
    }

    private sealed class LockRequests() : DelegatingHandler(new SocketsHttpHandler())
    {
        public ConcurrentQueue<HttpMethod> Methods { get; } = [];

        public TaskCompletionSource Freed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>Whether reports wait until the lock is freed.</summary>
        public bool HoldsReports { get; init; }

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (HoldsReports && request.RequestUri!.Segments[^1] == "settle")
            {
                await Freed.Task.WaitAsync(cancellationToken);
            }

            if (request.RequestUri!.AbsolutePath.Split('/') is [_, "job", _, ClusterLock.Home, ..])
            {
                Methods.Enqueue(request.Method);
                if (request.Method == HttpMethod.Delete)
                {
                    Freed.TrySetResult();
                }
            }

            return await base.SendAsync(request, cancellationToken);
        }
    }
}
