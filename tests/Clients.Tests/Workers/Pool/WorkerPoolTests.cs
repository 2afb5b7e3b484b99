using System.Collections.Concurrent;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using TimeMachine.Clients.Tests.Client;

namespace TimeMachine.Clients.Tests.Workers.Pool;

/// <summary>Many workers in one application, against the product's own node.</summary>
public sealed class WorkerPoolTests : IAsyncLifetime
{
    private const int RouteCount = 30;
    private readonly ConcurrentQueue<PulledJob> _begun = [];
    private TimeMachineTestServer _server = null!;
    private PooledApplication _app = null!;

    public async ValueTask InitializeAsync()
    {
        _server = await TimeMachineTestServer.StartAsync();
        _app = new PooledApplication(_server);
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        _app.Dispose();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task A_backlog_of_all_types_fills_the_limit_and_never_exceeds_it()
    {
        await CreateRoutesAsync(RouteCount);
        for (var route = 0; route < RouteCount; route++)
        {
            await CreateJobsAsync(route, count: 4);
        }

        var counts = new ConcurrentBag<int>();
        var full = new TaskCompletionSource();
        var runningCount = 0;

        await _app.StartAsync(RouteCount, handlersMax: 20, async (job, token) =>
        {
            counts.Add(Interlocked.Increment(ref runningCount));
            await full.Task.WaitAsync(token);
            Interlocked.Decrement(ref runningCount);
            return await NoteAsync(job, token);
        });
        await _app.WaitAsync(() => counts.Count >= 20);
        full.SetResult();
        await _app.WaitAsync(() => _begun.DistinctBy(job => job.Id).Count() == 4 * RouteCount);

        Assert.Equal(20, counts.Max());
    }

    [Fact]
    public async Task A_type_with_an_endless_backlog_does_not_starve_another()
    {
        await CreateRoutesAsync(2);
        await CreateJobsAsync(route: 0, count: 50);
        await _app.StartAsync(routeCount: 2, handlersMax: 1, async (job, token) =>
        {
            await CreateJobsAsync(route: 0, count: 1);
            return await NoteAsync(job, token);
        });
        await _app.WaitAsync(() => !_begun.IsEmpty);

        await CreateJobsAsync(route: 1, count: 1);
        await _app.WaitAsync(() => _begun.Any(job => job.Collection == "type-1"));

        Assert.Equal("type-0", _begun.First().Collection);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(20)]
    public async Task Idle_workers_share_one_request_also_after_each_has_had_a_job(int? handlersMax)
    {
        await CreateRoutesAsync(RouteCount);
        await _app.StartAsync(RouteCount, handlersMax, NoteAsync);
        for (var route = 0; route < RouteCount; route++)
        {
            await CreateJobsAsync(route, count: 1);
        }

        await _app.WaitAsync(() => _begun.Count >= RouteCount);

        // Each further watch needs a tick, so requests that pile up would show here.
        var quietTickCount = 0;
        await _app.WaitAsync(() =>
        {
            var isQuiet = _app.OpenCount <= 1 && _app.Requests.TakeLast(20).All(kind => kind == "watch");
            quietTickCount = isQuiet ? quietTickCount + 1 : 0;
            return quietTickCount == 10;
        });

        Assert.Equal(RouteCount, _begun.DistinctBy(job => job.Collection).Count());
    }

    [Theory]
    [InlineData(503, "E016", "No jobs can be pulled")]
    [InlineData(401, "E024", "refuses the worker")]
    public async Task An_outage_and_its_end_are_logged_once_for_all_workers(int status, string code, string text)
    {
        await CreateRoutesAsync(RouteCount);
        _app.Replace = _ => ScriptedNodes.Refuses(status, code)();

        await _app.StartAsync(RouteCount, handlersMax: null, NoteAsync);
        await _app.WaitAsync(() => _app.Requests.Count > 4 && _app.Messages.Any());
        var health = await _app.CheckHealthAsync();
        _app.Replace = _ => null;
        await _app.WaitAsync(async () => await _app.CheckHealthAsync() == HealthStatus.Healthy);
        await _app.WaitAsync(() => _app.Messages.Contains("Jobs can be pulled again."));

        Assert.NotEqual(HealthStatus.Healthy, health);
        Assert.Contains(text, _app.Messages.First(), StringComparison.Ordinal);

        // A starved machine may add a reminder, or a request that times out.
        Assert.InRange(_app.Messages.Count(), 2, RouteCount / 3);
    }

    [Fact]
    public async Task Missing_routes_are_named_together_and_do_not_keep_the_others_from_working()
    {
        await CreateRoutesAsync(1);
        await CreateJobsAsync(route: 0, count: 1);

        await _app.StartAsync(RouteCount, handlersMax: 20, NoteAsync);
        await _app.WaitAsync(() => !_begun.IsEmpty && _app.Messages.Any(text => text.Contains("not exist")));
        var health = await _app.CheckHealthAsync();
        await CreateRoutesAsync(RouteCount);
        await CreateJobsAsync(route: RouteCount - 1, count: 1);
        await _app.WaitAsync(() => _begun.Count == 2);

        Assert.NotEqual(HealthStatus.Healthy, health);
        Assert.InRange(_app.Messages.Count(text => text.Contains("not exist")), 1, RouteCount / 3);
    }

    [Theory]
    [InlineData(404, """{"error":"No such operation.","code":"E020"}""")]
    [InlineData(400, """{"error":"The level is too low.","code":"E001"}""")]
    [InlineData(403, "<html>")]
    public async Task Without_watches_each_worker_pulls_by_itself(int status, string body)
    {
        await CreateRoutesAsync(3);
        await CreateJobsAsync(route: 1, count: 2);
        await CreateJobsAsync(route: 2, count: 2);
        _app.Replace = kind => kind == "watch" ? ScriptedNodes.Responds(status, body)() : null;

        await _app.StartAsync(routeCount: 3, handlersMax: 1, NoteAsync);
        await _app.WaitAsync(() => _begun.Count >= 4);

        Assert.Contains("watch", _app.Requests);
    }

    private Task<JobOutcome> NoteAsync(PulledJob job, CancellationToken token)
    {
        _begun.Enqueue(job);
        return Task.FromResult(JobOutcome.Done);
    }

    private async Task CreateRoutesAsync(int count)
    {
        foreach (var route in Enumerable.Range(0, count).Select(PooledApplication.RouteOf))
        {
            await _server.Client.Routes().PutAsync(route, RouteSpec.ForWorkers with { Lease = TimeSpan.FromHours(1) });
        }
    }

    private async Task CreateJobsAsync(int route, int count)
    {
        var name = PooledApplication.RouteOf(route);
        var job = new JobSpec { Route = name, Meta = "1", Delay = TimeSpan.Zero };
        await _server.Client.Jobs(name).CreateManyAsync(Enumerable.Repeat(job, count));
    }
}
