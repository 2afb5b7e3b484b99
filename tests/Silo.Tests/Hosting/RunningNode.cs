using TimeMachine.Core.Primitives;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Hosting;

namespace TimeMachine.Silo.Tests.Hosting;

/// <summary>A node's whole life, in this process.</summary>
internal sealed class RunningNode : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Task<int> _run;

    public RunningNode(NodePlace place, params string[] more)
        : this(place, TimeProvider.System, more)
    {
    }

    public RunningNode(NodePlace place, TimeProvider time, params string[] more)
    {
        var settings = SettingsReader.Read(place.Args(more), new Dictionary<string, string>());
        (Url, Probe) = (place.Url, new NodeProbe(place.Url));
        _run = Task.Run(() => new SiloProcess(settings, Log, time).RunAsync(_stop));
    }

    public LoggedLines Log { get; } = new();

    public string Url { get; }

    public NodeProbe Probe { get; }

    /// <summary>Waits until it is ready.</summary>
    public Task WaitUntilReadyAsync() => WaitForAsync("/readyz", "");

    /// <summary>Waits until it is ready, and its cluster has reached the newest feature level.</summary>
    public async Task WaitForNewestLevelAsync()
    {
        await WaitUntilReadyAsync();
        await WaitForAsync("/metrics", $"timemachine_feature_level {FeatureLevel.Newest.Value}\n");
    }

    /// <summary>Its exit status, when it ends by itself.</summary>
    public Task<int> StatusAsync() => _run.WaitAsync(TimeSpan.FromMinutes(5));

    /// <summary>Tells it to stop.</summary>
    /// <returns>Its exit status.</returns>
    public async Task<int> StopAsync()
    {
        await _stop.CancelAsync();
        return await StatusAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        TestOutput.Keep($"the node at {Url}", Log.Lines);
        Probe.Dispose();
        _stop.Dispose();
    }

    /// <summary>A failure includes the node's log, which says why the node has ended or what it waits for.</summary>
    private async Task WaitForAsync(string path, string part)
    {
        try
        {
            await Probe.WaitForAsync(path, () => _run.IsCompleted, part);
        }
        catch (Xunit.Sdk.FalseException failure)
        {
            Assert.Fail(string.Join('\n', [failure.Message, .. Log.Lines.Reverse()]));
        }
    }
}
