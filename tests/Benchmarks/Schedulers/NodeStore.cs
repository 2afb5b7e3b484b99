using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Timers;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Schedulers;

/// <summary>Our nodes, each with a copy of all jobs.</summary>
internal sealed class NodeStore(Target target) : IStore
{
    public IReadOnlyList<string> Arguments =>
        ["time-machine", target.Key!, .. target.Urls.Select(static url => url.AbsoluteUri)];

    public IEnumerable<int> ProcessIds => target.Own!.Nodes.Select(static node => node.ProcessId);

    public static async Task<NodeStore> StartAsync(TimerOptions options) => new(await Target.StartAsync(
        new LoadOptions { FirstPort = options.FirstPort, Silo = options.Silo },
        nodes => WatchedCluster.Adapt(nodes with { Copies = options.Copies, LimitMib = options.LimitMib })));

    public async Task KillAsync() => (await target.Own!.MostLeadersAsync()).Kill();

    public void Dispose() => target.Dispose();
}
