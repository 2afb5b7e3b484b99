using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using TimeMachine.Clients.Tests.Client;

namespace TimeMachine.Clients.Tests.Deployments;

/// <summary>One instance of an application, with a real host. Its clock stands still, so the test runs its rounds.
/// </summary>
internal sealed class Deployment : IAsyncDisposable
{
    /// <summary>Code that is silent for this time has gone.</summary>
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(90);

    private static int _buildCount;

    public Deployment(
        TimeMachineTestServer cluster, Action<TimeMachineBuilder> code, Action<TimeMachineOptions>? settings = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { ApplicationName = "shop" });
        var registration = builder.Services.AddTimeMachine(options =>
        {
            options.Urls.Add(cluster.Url);
            options.Handler = Network;
            options.RetryClock = Clock;
            options.RetryFor = TimeSpan.Zero;
            options.TryTimeout = TimeSpan.FromDays(1);
            settings?.Invoke(options);
        });
        Network.After = request =>
        {
            Requests.Enqueue($"{request.Method} {request.RequestUri!.AbsolutePath}");
            return Task.CompletedTask;
        };
        code(registration);
        Log.AddTo(registration);
        Notes.AddTo(registration);
        App = builder.Build();
        Declarations.Identity.Build = $"build-{Interlocked.Increment(ref _buildCount)}";
    }

    public IHost App { get; }

    public FakeTimeProvider Clock { get; } = new();

    public FaultyNetwork Network { get; } = new();

    public LogLines Log { get; } = new();

    /// <summary>Like <see cref="Log"/>, but with the level Information.</summary>
    public LogLines Notes { get; } = new() { LevelMin = LogLevel.Information };

    public ConcurrentQueue<string> Requests { get; } = [];

    public Declarations Declarations => App.Services.GetRequiredService<Declarations>();

    /// <summary>Each deployment is a build of its own, unless it is a role of this one.</summary>
    public Deployment OfBuild(string build)
    {
        Declarations.Identity.Build = build;
        return this;
    }

    public async Task<Deployment> StartAsync()
    {
        await App.StartAsync();
        if (Declarations.IsOn)
        {
            await App.Services.GetServices<IHostedService>().OfType<DeclarationWatch>().Single()
                .WaitForFirstRoundAsync(CancellationToken.None).WaitAsync(TimeSpan.FromMinutes(5));
        }

        return this;
    }

    public Task RunRoundAsync(TimeSpan pause = default) => Declarations.RunRoundAsync(pause, CancellationToken.None);

    /// <summary>Lets the clock run, so that the host runs its rounds itself.</summary>
    public async Task RunUntilAsync(Func<Task<bool>> isMet)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!await isMet())
        {
            Clock.Advance(TimeSpan.FromSeconds(30));
            await timer.WaitForNextTickAsync(patience.Token);
        }
    }

    /// <summary>Begins a start, and ends like a killed process after some requests. A round needs no host.</summary>
    /// <returns>False if the start has needed fewer.</returns>
    public async Task<bool> CrashAsync(int requestCount)
    {
        Network.Before = _ => Requests.Count < requestCount ? Task.CompletedTask : FaultyNetwork.BreakAsync();
        var failure = await Record.ExceptionAsync(async () =>
        {
            await Declarations.ApplyAllAsync(CancellationToken.None);
            await RunRoundAsync();
        });
        Network.Before = _ => FaultyNetwork.BreakAsync();
        Assert.True(failure is null or TimeMachineException { Error.IsTransient: true }, $"{failure}");
        return failure is not null;
    }

    /// <summary>The host's own farewell has a time limit, which a starved machine may exceed.</summary>
    public async Task StopAsync()
    {
        await Declarations.LeaveAsync(CancellationToken.None);
        await DisposeAsync();
    }

    public ValueTask DisposeAsync() => ((IAsyncDisposable)App).DisposeAsync();
}
