namespace TimeMachine.Chaos.Workers;

/// <summary>A proxy for each node. Together they fail one request in twenty, and note when each worker pulls.
/// </summary>
internal sealed class FleetNetwork(RunClock clock, int seed) : IAsyncDisposable
{
    private const int RequestsPerFault = 20;
    private static readonly Fault[] Breaks = [new Fault.Close(), new Fault.Cut(), new Fault.Silence()];
    private readonly List<FaultProxy> _proxies = [];
    private readonly Dictionary<string, long> _pulledAtMs = [];
    private readonly Random _random = new(seed);
    private readonly Lock _gate = new();

    public string Urls => string.Join(',', _proxies.Select(static proxy => proxy.Url));

    public long RequestCount { get; private set; }

    public long FaultCount { get; private set; }

    public long LongestPullGapMs { get; private set; }

    public static async Task<FleetNetwork> StartAsync(ChaosCluster cluster, RunClock clock, int seed)
    {
        var network = new FleetNetwork(clock, seed);
        foreach (var node in cluster.Nodes)
        {
            network._proxies.Add(await FaultProxy.StartAsync(node.RestUrl, network.ChooseAsync));
        }

        return network;
    }

    /// <summary>Returns the time since a worker's last pull; the maximum if it has never pulled.</summary>
    public long SilenceMsOf(WorkerProcess worker)
    {
        lock (_gate)
        {
            return _pulledAtMs.TryGetValue(worker.Start.Name, out var atMs) ? clock.NowMs - atMs : long.MaxValue;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var proxy in _proxies)
        {
            await proxy.DisposeAsync();
        }
    }

    private Task<Fault?> ChooseAsync(ProxiedRequest request)
    {
        lock (_gate)
        {
            if (request.IsPull)
            {
                NotePull($"{request.Body["worker"]}");
            }

            RequestCount++;
            return Task.FromResult(_random.Next(RequestsPerFault) == 0 ? DrawFault() : null);
        }
    }

    private void NotePull(string worker)
    {
        var nowMs = clock.NowMs;
        LongestPullGapMs = Math.Max(LongestPullGapMs, nowMs - _pulledAtMs.GetValueOrDefault(worker, nowMs));
        _pulledAtMs[worker] = nowMs;
    }

    private Fault DrawFault()
    {
        FaultCount++;
        var kinds = _random.Next(2) == 0 ? Fault.Pages : Breaks;
        return kinds[_random.Next(kinds.Count)];
    }
}
