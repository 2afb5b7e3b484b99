using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using TimeMachine.Clients.Tests.Client;

namespace TimeMachine.Clients.Tests.Workers.Pool;

/// <summary>Parents hold all the room of an application, so their child cannot begin.</summary>
public sealed class BusyWorkerTests : IAsyncLifetime
{
    private readonly TaskCompletionSource _parentsEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentQueue<string> _begun = [];
    private readonly ConcurrentQueue<string> _log = [];
    private readonly AnsweredNodes.WorkerClock _time = new();
    private readonly List<IHost> _hosts = [];
    private TimeMachineTestServer _server = null!;

    public async ValueTask InitializeAsync()
    {
        // These are the pauses between reads of a lock, after a long turn of a group, and between reports.
        _time.Shorten(TimeSpan.FromMilliseconds(400));
        _time.Shorten(TimeSpan.FromMilliseconds(800));
        _time.Shorten(TimeSpan.FromSeconds(1));
        _time.Shorten(TimeSpan.FromSeconds(2));
        _time.Shorten(TimeSpan.FromSeconds(5));
        _server = await TimeMachineTestServer.StartAsync();
        foreach (var route in (string[])["parent", "child", ClusterLock.Home])
        {
            var hour = TimeSpan.FromHours(1);
            await _server.Client.Routes().PutAsync(route, RouteSpec.ForWorkers with { Lease = hour, Timeout = hour });
        }
    }

    public async ValueTask DisposeAsync()
    {
        _parentsEnd.TrySetResult();
        foreach (var host in _hosts)
        {
            await host.StopAsync();
            host.Dispose();
        }

        await _server.DisposeAsync();
    }

    [Theory]
    [InlineData("HandlersMax", "child", "All slots of HandlersMax are held by the jobs c/p1, c/p2.")]
    [InlineData("Slots", "parent", "All its slots are held by the jobs c/p1, c/p2.")]
    [InlineData("Exclusive", "child", "The exclusive group 'family' is held by the job c/p1.")]
    [InlineData("Exclusive elsewhere", "child", "The exclusive group 'family' is held by the job c/p1.")]
    public async Task A_worker_without_room_is_listed_as_busy_and_names_the_holders(
        string limit, string route, string holders)
    {
        var host = await StartAsync(limit, "web-1", route == "parent" ? ["parent"] : ["parent", "child"]);
        await BeginParentsAsync(limit.StartsWith("Exclusive", StringComparison.Ordinal) ? 1 : 2);
        var name = limit == "Exclusive elsewhere" ? "web-2" : "web-1";
        host = name == "web-1" ? host : await StartAsync(limit, name, ["child"]);

        await CreateAsync("child", route);
        await PassAMinuteAsync(name, route);
        await WaitAsync(async () => (await CheckHealthAsync(host)).Description?.Contains(holders) == true);

        Assert.Equal(HealthStatus.Degraded, (await CheckHealthAsync(host)).Status);
        Assert.Contains(_log, line => line.Contains(holders + " Due jobs wait.", StringComparison.Ordinal));
        _parentsEnd.SetResult();
        await WaitAsync(async () => _begun.Contains("child") && !await IsBusyAsync(name, route));
        await WaitAsync(async () => (await CheckHealthAsync(host)).Status == HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_busy_worker_for_which_no_job_waits_names_the_holders_and_stays_healthy()
    {
        var host = await StartAsync("Slots", "web-1", ["parent"]);
        await BeginParentsAsync(2);

        await PassAMinuteAsync("web-1", "parent");
        await WaitAsync(() => Task.FromResult(_log.Any(line => line.EndsWith("p2.", StringComparison.Ordinal))));

        Assert.Equal(HealthStatus.Healthy, (await CheckHealthAsync(host)).Status);
    }

    private static Task<HealthCheckResult> CheckHealthAsync(IHost host) =>
        new WorkerHealthCheck(host.Services.GetServices<IHostedService>()).CheckHealthAsync(new());

    private static async Task WaitAsync(Func<Task<bool>> isReached)
    {
        using var patience = new CancellationTokenSource(PooledApplication.Patience);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!await isReached())
        {
            await timer.WaitForNextTickAsync(patience.Token);
        }
    }

    /// <summary>The worker is busy before that minute, and is listed again after it.</summary>
    private async Task PassAMinuteAsync(string worker, string route)
    {
        await WaitAsync(() => IsBusyAsync(worker, route));
        _time.Skip(TimeSpan.FromMinutes(1));
        await _server.AdvanceAsync(TimeSpan.FromMinutes(1));
        await WaitAsync(() => IsBusyAsync(worker, route));
    }

    private async Task<bool> IsBusyAsync(string worker, string route)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var list = await http.GetFromJsonAsync<JsonNode>($"{_server.Url}/activity/default/workers");
        return list!["workers"]!.AsArray().Where(one => (string?)one!["name"] == worker)
            .SelectMany(one => one!["routes"]!.AsArray())
            .Any(one => (string?)one!["id"] == route && (bool?)one["busy"] == true);
    }

    private async Task BeginParentsAsync(int count)
    {
        for (var number = 1; number <= count; number++)
        {
            await CreateAsync($"p{number}", "parent");
        }

        await WaitAsync(() => Task.FromResult(_begun.Count == count));
    }

    private async Task CreateAsync(string id, string route) =>
        await _server.Client.Jobs("c").CreateAsync(new() { Id = id, Route = route, Meta = "1", Delay = TimeSpan.Zero });

    private async Task<IHost> StartAsync(string limit, string name, string[] routes)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var jobs = builder.Services.AddTimeMachine(options =>
        {
            options.Urls.Add(_server.Url);
            options.RetryClock = _time;
            options.HandlersMax = limit == "HandlersMax" ? 2 : null;
        });
        var group = limit.StartsWith("Exclusive", StringComparison.Ordinal) ? new ExclusiveGroup("family") : null;
        foreach (var route in routes)
        {
            var options = new WorkerOptions { Name = name, Slots = limit == "Slots" ? 2 : 8, OnError = Note };
            jobs.AddWorker(route, options, _ => HandleAsync);
            if (group is not null)
            {
                builder.Services.AddSingleton(new ExclusiveRoute(route, group));
            }
        }

        _hosts.Add(builder.Build());
        await _hosts[^1].StartAsync();
        return _hosts[^1];
    }

    private async Task<JobOutcome> HandleAsync(PulledJob job, CancellationToken token)
    {
        _begun.Enqueue(job.Id);
        await _parentsEnd.Task.WaitAsync(token);
        return JobOutcome.Done;
    }

    private void Note(string text, Exception? error) => _log.Enqueue(text);
}
