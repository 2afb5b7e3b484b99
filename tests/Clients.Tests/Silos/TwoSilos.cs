using System.Collections.Concurrent;
using Orleans.Runtime.Placement;
using Orleans.TestingHost;
using TimeMachine.Clients.Tests.Start;
using TimeMachine.Clients.Tests.Typed;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

/// <summary>Two silos with a test server. The first has the workers and the callers, and the second has the grains. So
/// each call and each job goes from one silo to the other.</summary>
internal sealed class TwoSilos : IAsyncDisposable
{
    private readonly ConcurrentDictionary<int, Func<ScriptGrain, Task>> _scripts = new();
    private readonly Inbox _inbox = [];
    private InProcessTestCluster _silos = null!;
    private int _scriptCount;

    public TimeMachineTestServer Server { get; private set; } = null!;

    public IServiceProvider Services => _silos.Silos[0].ServiceProvider;

    public IJobScheduler Jobs => Services.GetRequiredService<IJobScheduler>();

    /// <summary>What the grains have received, each as <c>key: text</c>.</summary>
    public IEnumerable<string> Received => _inbox.Cast<string>();

    public static async Task<TwoSilos> StartAsync(
        Action<TimeMachineBuilder>? configure = null, HttpMessageHandler? network = null)
    {
        configure ??= builder => builder.AddGrainJob<Close>().AddGrainJob<Settle>();
        var two = new TwoSilos { Server = await TimeMachineTestServer.StartAsync() };
        var builder = new InProcessTestClusterBuilder(2) { Options = { ConfigureFileLogging = false } };
        builder.ConfigureSilo((_, silo) =>
        {
            configure(silo.AddTimeMachine());
            two.Server.AddTo(silo.Services);
            silo.Services.AddSingleton(two._scripts).AddSingleton(two._inbox)
                .PostConfigure<TimeMachineOptions>(options => options.Handler = network)
                .UseTimeProviderForBackgroundAreas(TimeProvider.System);
        });
        two._silos = builder.Build();
        await two._silos.DeployAsync();
        await two._silos.WaitForClusterManifestToStabilizeAsync();
        await two.Server.ConnectWorkersAsync(two.Services);
        return two;
    }

    public async Task RunAsync(string key, Func<ScriptGrain, Task> script)
    {
        var (number, home) = (Interlocked.Increment(ref _scriptCount), _silos.Silos[1].SiloAddress);
        _scripts[number] = grain =>
        {
            Assert.Equal(home, grain.Silo);
            return script(grain);
        };
        RequestContext.Set(IPlacementDirector.PlacementHintKey, home);
        await Services.GetRequiredService<IGrainFactory>().GetGrain<IScriptGrain>(key).RunAsync(number);
    }

    /// <inheritdoc cref="IScriptGrain.BeginAsync"/>
    public Task InterleaveAsync(string key, Func<ScriptGrain, Task> script)
    {
        var number = Interlocked.Increment(ref _scriptCount);
        _scripts[number] = script;
        return Services.GetRequiredService<IGrainFactory>().GetGrain<IScriptGrain>(key).BeginAsync(number);
    }

    /// <summary>Advances the clock until a job is on its way to the grain, and runs a script just before it arrives.
    /// </summary>
    public async Task RunBeforeJobAsync(string key, TimeSpan advance, Func<ScriptGrain, Task> script)
    {
        var hasBegun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var call = RunAsync(key, async grain =>
        {
            hasBegun.SetResult();
            await StartingApplication.UntilAsync(
                async () => await Server.Client.SearchAsync(new() { States = [JobState.Running] }).AnyAsync());
            await script(grain);
        });
        await Task.WhenAny(hasBegun.Task, call);
        await Task.WhenAll(call, Server.AdvanceAsync(advance));
    }

    public async ValueTask DisposeAsync()
    {
        await new KilledSilos(_silos).DisposeAsync();
        await Server.DisposeAsync();
    }
}
