using System.Security.Cryptography;
using TimeMachine.Chaos;
using TimeMachine.Chaos.Tests;
using TimeMachine.Client;
using TimeMachine.Core.Primitives;
using Xunit.Sdk;
using Xunit.v3;

// Scenarios mostly wait, so many run at once. xunit.runner.json allows four for each core, because more
// workers that start together can miss their timeouts.
[assembly: Parallelization(Mode = ParallelMode.All)]
[assembly: AssemblyFixture(typeof(SharedNode))]
[assembly: Extended]

namespace TimeMachine.Workers.Tests.Harness;

/// <summary>The one node of all scenarios, in a process.</summary>
public sealed class SharedNode : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("time-machine-workers-").FullName;
    private ChaosCluster _cluster = null!;
    private int _scenarioCount;

    internal string Key { get; } = RandomNumberGenerator.GetHexString(48);

    internal string Url => _cluster.Nodes[0].RestUrl;

    internal string NodeDirectory => _cluster.Nodes[0].Directory;

    internal TimeMachineClient Client => _cluster.Client;

    public async ValueTask InitializeAsync()
    {
        _cluster = await ChaosCluster.StartAsync(new ChaosOptions
        {
            Nodes = 1,
            VNodes = 4,
            FirstPort = FreePorts.First(),
            Directory = _directory,
            ApiKey = Key,
        });
        await _cluster.WaitLevelAboveAsync((int)FeatureLevel.Newest.Value - 1);
    }

    public ValueTask DisposeAsync()
    {
        _cluster.Dispose();
        Directory.Delete(_directory, recursive: true);
        return ValueTask.CompletedTask;
    }

    /// <summary>Begins a scenario, and creates its pull route.</summary>
    /// <param name="kind">The scenario's worker.</param>
    /// <param name="route">The fields of the route that differ from the usual ones, as JSON; null for no route.</param>
    internal async Task<Scenario> BeginAsync(WorkerKind kind, string? route = "{}")
    {
        var scenario = await Scenario.StartAsync(this, kind, $"db{Interlocked.Increment(ref _scenarioCount)}");
        if (route is not null)
        {
            await scenario.Jobs.PutRouteAsync(route);
        }

        return scenario;
    }
}
