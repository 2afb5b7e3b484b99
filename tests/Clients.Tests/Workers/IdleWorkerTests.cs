using Microsoft.Extensions.Hosting;
using TimeMachine.Clients.Tests.Client;

namespace TimeMachine.Clients.Tests.Workers;

/// <summary>The cost of workers without jobs. The test responds to each of their requests.</summary>
public sealed class IdleWorkerTests : IAsyncDisposable
{
    /// <summary>The path of a watch ends with its database.</summary>
    private const string Watch = "default";

    private readonly AnsweredNodes _nodes = new();
    private IHost _host = null!;

    public async ValueTask DisposeAsync()
    {
        _host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        _nodes.EndPulls();
        await _host.StopAsync().WaitAsync(AnsweredNodes.Patience);
        _host.Dispose();
        _nodes.Dispose();
    }

    [Fact]
    public async Task After_an_empty_pull_the_only_worker_of_a_local_node_waits_in_a_long_watch()
    {
        await StartAsync(workerCount: 1, new StartGate());
        (await _nodes.NextAsync("pull")).Respond(new { jobs = Array.Empty<int>() });
        await EndWatchAsync();

        var waitMs = await EndWatchAsync("r0");

        Assert.Equal(20_000, waitMs);
        await _nodes.NextAsync("pull");
    }

    [Theory]
    [InlineData(true, 20_000)]
    [InlineData(false, 2_000)]
    public async Task A_watch_is_long_only_if_there_is_no_other_node_to_turn_to(bool isLocal, int expectedMs)
    {
        await StartAsync(workerCount: 2, isLocal ? new StartGate() : null);

        var waitMs = 0;
        while (waitMs == 0)
        {
            waitMs = await EndWatchAsync();
        }

        Assert.Equal(expectedMs, waitMs);
    }

    [Fact]
    public async Task Slots_without_jobs_reserve_no_threads()
    {
        const int WorkerCount = 60;
        await StartAsync(WorkerCount, gate: null);

        while ((await _nodes.NextAsync(Watch)).Body["routes"]!.AsArray().Count < WorkerCount)
        {
            _nodes.Last.Respond(new { ready = Array.Empty<string>(), missing = Array.Empty<string>() });
        }

        // The jobs of other tests have threads too, but far fewer than the 15,360 slots.
        ThreadPool.GetMinThreads(out var threadCount, out _);
        Assert.InRange(threadCount, 1, 10_000);
    }

    /// <returns>The time for which the watch would have waited.</returns>
    private async Task<int> EndWatchAsync(params string[] ready)
    {
        var watch = await _nodes.NextAsync(Watch);
        watch.Respond(new { ready, missing = Array.Empty<string>() });
        return (int)watch.Body["wait_ms"]!;
    }

    private async Task StartAsync(int workerCount, StartGate? gate)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var jobs = builder.Services.AddTimeMachine(options =>
        {
            options.Urls.Add("http://a");
            options.Handler = new WithoutDeclarations(_nodes);
            options.RetryClock = _nodes.Time;
            options.Gate = gate;
        });
        for (var index = 0; index < workerCount; index++)
        {
            jobs.AddWorker($"r{index}", slots: 256);
        }

        _host = builder.Build();
        await _host.StartAsync();
    }

    /// <summary>The workers of a local node wait for its response to the declarations.</summary>
    private sealed class WithoutDeclarations(HttpMessageHandler nodes) : DelegatingHandler(nodes)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken token) =>
            request.RequestUri!.Segments[1] == "application/"
                ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.Forbidden))
                : base.SendAsync(request, token);
    }
}
