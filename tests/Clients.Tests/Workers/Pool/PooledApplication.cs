using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace TimeMachine.Clients.Tests.Workers.Pool;

/// <summary>An application with many workers, whose requests pass through this handler to a test server. The server's
/// clock stands still, so the handler keeps a request without a result open until the test lets time pass.</summary>
internal sealed class PooledApplication(TimeMachineTestServer server) : DelegatingHandler(new SocketsHttpHandler())
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private readonly ConcurrentQueue<string> _messages = [];
    private TaskCompletionSource _tick = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IHost _host = null!;
    private int _openCount;

    /// <summary>The first segment of each watch's path, and the last of each other request's.</summary>
    public ConcurrentQueue<string> Requests { get; } = [];

    /// <summary>Returns the response that replaces the server's for a kind of request; null for none.</summary>
    public Func<string, HttpResponseMessage?> Replace { get; set; } = _ => null;

    public int OpenCount => Volatile.Read(ref _openCount);

    public IEnumerable<string> Messages => _messages;

    public static string RouteOf(int number) => $"type-{number}";

    public async Task StartAsync(int routeCount, int? handlersMax, JobHandler handler)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var jobs = builder.Services.AddTimeMachine(options =>
        {
            options.Urls.Add(server.Url);
            options.Handler = this;
        });
        jobs.UseDefaults(new() { HandlersMax = handlersMax, Worker = new() { OnError = Note } });
        foreach (var route in Enumerable.Range(0, routeCount).Select(RouteOf))
        {
            jobs.AddWorker(route, new WorkerOptions(), _ => handler);
        }

        builder.Services.AddHealthChecks().AddCheck<WorkerHealthCheck>("workers");
        _host = builder.Build();
        await _host.StartAsync();
    }

    public async Task StopAsync()
    {
        var stop = _host.StopAsync();
        await WaitAsync(() => stop.IsCompleted);
        await stop;
        _host.Dispose();
    }

    public async Task<HealthStatus> CheckHealthAsync() =>
        (await _host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status;

    /// <summary>Ends the requests that wait, as if their time were over.</summary>
    public void Tick() => Interlocked.Exchange(ref _tick, new(TaskCreationOptions.RunContinuationsAsynchronously))
        .SetResult();

    public Task WaitAsync(Func<bool> isReached) => WaitAsync(() => Task.FromResult(isReached()));

    /// <summary>Lets time pass until a condition holds.</summary>
    public async Task WaitAsync(Func<Task<bool>> isReached)
    {
        using var patience = new CancellationTokenSource(Patience);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!await isReached() && await timer.WaitForNextTickAsync(patience.Token))
        {
            Tick();
        }
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var segments = request.RequestUri!.Segments;
        var kind = segments[1] == "watch/" ? "watch" : segments[^1];
        Requests.Enqueue(kind);
        Interlocked.Increment(ref _openCount);
        try
        {
            return Replace(kind) ?? await PassAsync(request, cancellationToken);
        }
        finally
        {
            Interlocked.Decrement(ref _openCount);
        }
    }

    private async Task<HttpResponseMessage> PassAsync(HttpRequestMessage request, CancellationToken token)
    {
        var response = await base.SendAsync(request, token);
        await response.Content.LoadIntoBufferAsync(token);
        var body = JsonNode.Parse(await response.Content.ReadAsStringAsync(token))!;
        if ((body["jobs"] ?? body["ready"]) is JsonArray { Count: 0 })
        {
            await Volatile.Read(ref _tick).Task.WaitAsync(token);
        }

        return response;
    }

    private void Note(string text, Exception? error) => _messages.Enqueue(text);
}
