using System.Collections.Concurrent;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using TimeMachine.Clients.Tests.Client;

namespace TimeMachine.Clients.Tests.Start;

/// <summary>An application whose own workers pull from a test server. A test supplies a step of its start.</summary>
internal sealed class StartingApplication : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly LogLines _notes = new() { LevelMin = LogLevel.Information };
    private readonly FaultyNetwork _network = new();
    private IHost? _host;
    private int _pullCount;

    private StartingApplication(TimeMachineTestServer cluster)
    {
        Cluster = cluster;
        Time = new(cluster.Time);
        _network.Before = PaceAsync;
    }

    public TimeMachineTestServer Cluster { get; }

    public StartClock Time { get; }

    public LogLines Log { get; } = new();

    /// <summary>The names of the jobs whose handlers have run, in order.</summary>
    public ConcurrentQueue<string> Handled { get; } = new();

    /// <summary>The work of each job.</summary>
    public Func<CancellationToken, Task> Handle { get; set; } = _ => Task.CompletedTask;

    public int PullCount => _pullCount;

    public IHost Host => _host!;

    public IJobScheduler Jobs => Host.Services.GetRequiredService<IJobScheduler>();

    /// <summary>Creates a cluster in which the job "old" is due.</summary>
    public static async Task<StartingApplication> CreateAsync()
    {
        var cluster = await TimeMachineTestServer.StartAsync();
        await cluster.Client.Routes().PutAsync("work", RouteSpec.ForWorkers);
        var old = new JobSpec { Id = "old", Route = "work", Meta = """{"name":"old"}""", Delay = TimeSpan.Zero };
        await cluster.Client.Jobs("chores").CreateAsync(old);
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        return new(cluster);
    }

    public static async Task UntilAsync(Func<Task<bool>> isMet)
    {
        using var patience = new CancellationTokenSource(Patience);
        using var timer = new PeriodicTimer(StartClock.Tick);
        while (!await isMet())
        {
            await timer.WaitForNextTickAsync(patience.Token);
        }
    }

    public void AddTo(IServiceCollection services)
    {
        var builder = services.AddTimeMachine(options =>
        {
            options.Urls.Add(Cluster.Url);
            options.Handler = _network;
            options.RetryClock = Time;
        });
        builder.AddJob<Chore>("chores", "work").AddWorker("work", new() { Slots = 1 }, _ => HandleAsync);
        Log.AddTo(builder);
        _notes.AddTo(builder);
    }

    public void Build(Action<IServiceCollection>? configure = null)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        AddTo(builder.Services);
        builder.Services.AddHealthChecks().AddCheck<WorkerHealthCheck>("workers");
        configure?.Invoke(builder.Services);
        _host = builder.Build();
    }

    /// <summary>Starts the host with one more step, which comes after all services of the client.</summary>
    public Task StartAsync(Func<Task> step, StartPhase phase = StartPhase.Start)
    {
        Build(services => services.AddSingleton<IHostedService>(new StartStep(step, phase)));
        return Host.StartAsync();
    }

    public Task WaitForAsync(string name) => UntilAsync(() => Task.FromResult(Handled.Contains(name)));

    /// <summary>Skips some time, and waits until the log says again why the workers wait.</summary>
    public Task PassAsync(TimeSpan time)
    {
        _notes.Clear();
        Time.Skip(time);
        return UntilAsync(() => Task.FromResult(
            _notes.Any(line => line.Contains("wait for the application's start", StringComparison.Ordinal))));
    }

    public async Task<Job> ReadOldAsync() => (await Cluster.Client.Jobs("chores").GetAsync("old"))!;

    public async Task<HealthStatus> CheckHealthAsync() =>
        (await Host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status;

    public async ValueTask DisposeAsync()
    {
        await (_host?.StopAsync() ?? Task.CompletedTask);
        _host?.Dispose();
        _network.Dispose();
        await Cluster.DisposeAsync();
    }

    private async Task<JobOutcome> HandleAsync(PulledJob job, CancellationToken token)
    {
        Handled.Enqueue(System.Text.Json.Nodes.JsonNode.Parse(job.Meta)!["name"]!.GetValue<string>());
        await Handle(token);
        return JobOutcome.Done;
    }

    /// <summary>A test server ends each pull at once, so an idle worker would use a whole core.</summary>
    private async Task PaceAsync(HttpRequestMessage request)
    {
        if (request.RequestUri!.AbsolutePath.EndsWith("/pull", StringComparison.Ordinal))
        {
            Interlocked.Increment(ref _pullCount);
            using var timer = new PeriodicTimer(StartClock.Tick);
            await timer.WaitForNextTickAsync();
        }
    }
}

public sealed record Chore(string Name);
