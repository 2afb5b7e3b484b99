using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using TimeMachine.Chaos.Links;

namespace TimeMachine.Chaos;

/// <summary>Runs nodes as processes of this machine, and restarts each that ends.</summary>
internal sealed class ChaosCluster : IDisposable
{
    /// <summary>The cluster's id.</summary>
    public const string Id = "chaos";

    /// <summary>The distance from a node's REST port to its gateway port.</summary>
    public const int GatewayPortOffset = 2;

    private const int PortsANode = 3;

    // The copy beside this program, because .ci/precompile leaves the output of the node's own project as it is.
    private static readonly string SiloPath = Path.Combine(AppContext.BaseDirectory, "TimeMachine.Silo.dll");

    // Only prevents waiting forever: a slow machine must not reach it.
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    // For each view, every node has to build a report.
    private static readonly TimeSpan ViewPause = TimeSpan.FromMilliseconds(250);
    private readonly ChaosOptions _options;
    private readonly List<NodeProcess> _nodes = [];
    private readonly List<TimeMachineClient> _clients = [];
    private string? _machineLibrary;
    private long _inheritedByEnded;

    private ChaosCluster(ChaosOptions options) => _options = options;

    /// <summary>The nodes.</summary>
    public IReadOnlyList<NodeProcess> Nodes => _nodes;

    /// <summary>A client of the current nodes.</summary>
    public TimeMachineClient Client => _clients[^1];

    /// <summary>How long all nodes together took from the start of their processes until they were ready, in ms. This
    /// is the measure of how fast the machine starts a node.</summary>
    public long FirstStartMs { get; private set; }

    /// <summary>The database file of the members and the plan, with SQLite.</summary>
    public string SqlFile => Path.Combine(_options.Directory, "cluster.db");

    /// <summary>Starts nodes on empty disks and waits until all are ready.</summary>
    /// <param name="options">The options of the command line.</param>
    /// <param name="hasMachines">Whether the machine of each node can be changed.</param>
    public static async Task<ChaosCluster> StartAsync(ChaosOptions options, bool hasMachines = false)
    {
        if (Directory.Exists(options.Directory))
        {
            Directory.Delete(options.Directory, recursive: true);
        }

        Directory.CreateDirectory(options.Directory);
        var cluster = new ChaosCluster(options)
        {
            _machineLibrary = hasMachines ? await Machine.CompileAsync(options.Directory) : null,
        };
        await File.WriteAllTextAsync(cluster.ConfigFile, cluster.Configuration().ToJsonString());
        try
        {
            var watch = Stopwatch.StartNew();
            for (var number = 1; number <= options.Nodes; number++)
            {
                cluster.Add(joinsByItself: true);
            }

            await cluster.WaitReadyAsync();
            cluster.FirstStartMs = watch.ElapsedMilliseconds;
            if (options.WaitsForLeaders)
            {
                await cluster.WaitAsync("a share for each node", view => view.IsComplete
                    && view.Nodes.Count == options.Nodes && view.Nodes.All(static node => node.LeaderCount > 0));
            }
        }
        catch
        {
            cluster.Dispose();
            throw;
        }

        return cluster;
    }

    /// <summary>Starts one more node.</summary>
    /// <param name="joinsByItself">Whether it joins the cluster by itself.</param>
    public NodeProcess Add(bool joinsByItself)
    {
        var invariant = CultureInfo.InvariantCulture;
        var number = _nodes.Count + 1;
        var port = _options.FirstPort + (PortsANode * (number - 1));
        var name = string.Create(invariant, $"node{number}");
        var directory = Path.Combine(_options.Directory, name);
        Directory.CreateDirectory(Path.Combine(directory, "data"));
        Directory.CreateDirectory(Path.Combine(directory, "raft"));
        var address = _options.HasHosts ? HostNetwork.AddressOf(number) : "127.0.0.1";
        var rest = string.Create(invariant, $"http://{address}:{port}");
        string[] arguments =
        [
            "--config", ConfigFile,
            $"--Node:Name={name}",
            $"--Node:DataDirectory={Path.Combine(directory, "data")}",
            $"--Node:LogDirectory={Path.Combine(directory, "raft")}",
            $"--Node:JoinsByItself={joinsByItself}",
            string.Create(invariant, $"--Listen:RestPort={port}"),
            string.Create(invariant, $"--Listen:SiloPort={port + 1}"),
            string.Create(invariant, $"--Listen:GatewayPort={port + GatewayPortOffset}"),
            .. _options.Zones.Skip(number - 1).Take(1).Select(static zone => $"--Node:Zone={zone}"),
            .. _options.HasHosts ? HostNetwork.SettingsOf(number) : [],
            .. _options.Settings,
        ];
        var node = new NodeProcess(
            name,
            rest,
            new NodeBuilds([_options.Silo ?? SiloPath, .. arguments], OlderBuild(arguments), _options.LimitMib)
            {
                Command = _options.HasHosts ? HostNetwork.CommandOn(number, "dotnet") : ["dotnet"],
            },
            directory,
            _machineLibrary is { } library ? new Machine(library, directory) : null);
        _nodes.Add(node);
        Connect();
        return node;
    }

    // Earlier clients stay open for their requests.
    private void Connect()
    {
        var options = new TimeMachineOptions { RetryFor = WaitMax, TryTimeout = TimeSpan.FromSeconds(5) };
        options.ApiKey = _options.ApiKey;
        _nodes.ForEach(node => options.Urls.Add(node.RestUrl));
        _clients.Add(new TimeMachineClient(options));
    }

    /// <summary>Returns the older build. By default, this is the present one, limited to the oldest level.</summary>
    private string[]? OlderBuild(string[] arguments) => _options switch
    {
        { StartsOlder: false } => null,
        { OlderSilo: { } silo } => [silo, .. arguments],
        _ => [SiloPath, .. arguments, "--Node:FeatureLevelMax=6"],
    };

    /// <summary>Returns the feature level that the cluster uses.</summary>
    public async Task<int> LevelAsync() => (await ViewAsync()).FeatureLevel;

    /// <summary>Stops a node and removes it.</summary>
    public async Task RemoveAsync(NodeProcess node)
    {
        _nodes.Remove(node);
        Connect();
        await node.StopAsync();
        node.Dispose();
    }

    /// <summary>Kills nodes; their supervisors restart them.</summary>
    public async Task KillAsync(params IReadOnlyList<NodeProcess> nodes)
    {
        await NoteInheritedAsync(nodes);
        foreach (var node in nodes)
        {
            node.Kill();
        }
    }

    /// <summary>Stops a node gracefully. Its supervisor does not restart it.</summary>
    public async Task StopAsync(NodeProcess node)
    {
        await NoteInheritedAsync([node]);
        await node.StopAsync();
    }

    /// <summary>Stops a node gracefully. Its supervisor restarts it.</summary>
    public async Task RestartAsync(NodeProcess node)
    {
        await NoteInheritedAsync([node]);
        await node.RestartAsync();
    }

    /// <summary>Returns how many claims were taken over from a previous leader since the cluster began. These may have
    /// been sent already, so each may cause one repeated request.</summary>
    public async Task<long> InheritedAsync() => _inheritedByEnded + (await NodeCounters.ReadAsync(this)).Inherited;

    /// <summary>Returns the node that leads the most vnodes.</summary>
    public async Task<NodeProcess> MostLeadersAsync()
    {
        var view = await ViewAsync();
        var most = view.Nodes.MaxBy(static node => node.LeaderCount)!;
        return _nodes.First(node => node.Name == most.Name);
    }

    /// <summary>Returns the leader of each vnode, by its number; null if it is not known.</summary>
    public async Task<IReadOnlyList<NodeProcess?>> LeadersAsync() =>
        [.. (await ViewAsync()).VNodes.Select(vnode => _nodes.Find(node => node.Name == vnode.Leader))];

    /// <summary>Waits until a killed node is restarted.</summary>
    /// <param name="node">The node.</param>
    /// <param name="restartsBefore">How often it had been restarted when it was killed.</param>
    public static Task WaitRestartedAsync(NodeProcess node, int restartsBefore) =>
        WaitUntilAsync($"the restart of {node.Name}", () => Task.FromResult(node.Restarts != restartsBefore));

    /// <summary>Waits until a process of the node has ended with a status.</summary>
    public static Task WaitEndedAsync(NodeProcess node, int status) =>
        WaitUntilAsync($"{node.Name} to end with status {status}", () => Task.FromResult(node.LastStatus == status));

    /// <summary>Waits until the cluster uses a higher feature level than this.</summary>
    public Task WaitLevelAboveAsync(int level) =>
        WaitUntilAsync($"a feature level above {level}", async () => await LevelAsync() > level);

    /// <summary>Waits until all nodes report that they are ready.</summary>
    public async Task WaitReadyAsync()
    {
        foreach (var node in _nodes.ToList())
        {
            await WaitReadyAsync(node);
        }
    }

    /// <summary>Waits until a node reports that it is ready.</summary>
    public static Task WaitReadyAsync(NodeProcess node) =>
        WaitUntilAsync($"{node.Name} to be ready", async () => await node.ReadAsync("/readyz") is not null);

    /// <summary>Waits until a node lags behind its leaders by no more than the entries of one second.</summary>
    public Task WaitCaughtUpAsync(NodeProcess node) => WaitAsync($"{node.Name} to catch up", view =>
        view is { IsComplete: true } && view.Find(node.Name) is { IsAlive: true, ReplicaCount: > 0 }
        && view.LagEntriesOf(node.Name) <= _options.TriggersPerSecond);

    /// <summary>Waits until the cluster's reported state meets a condition.</summary>
    /// <exception cref="TimeoutException">The condition is not met within five minutes.</exception>
    public async Task WaitAsync(string what, Func<ClusterStatus, bool> isThere)
    {
        using var limit = new CancellationTokenSource(WaitMax);
        ClusterStatus? last = null;
        do
        {
            if (limit.IsCancellationRequested)
            {
                throw new TimeoutException($"waited in vain for {what}: {Describe(last)}");
            }

            await Task.Delay(ViewPause);
            last = await ViewAsync();
        }
        while (!isThere(last));
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _nodes.ForEach(static node => node.Dispose());
        _clients.ForEach(static client => client.Dispose());
    }

    /// <exception cref="TimeoutException">The condition is not met within five minutes.</exception>
    public static async Task WaitUntilAsync(string what, Func<Task<bool>> isThere)
    {
        using var limit = new CancellationTokenSource(WaitMax);
        while (!await isThere())
        {
            if (limit.IsCancellationRequested)
            {
                throw new TimeoutException($"waited in vain for {what}");
            }

            await Task.Delay(Pause);
        }
    }

    // A restarted node counts from zero.
    private async Task NoteInheritedAsync(IEnumerable<NodeProcess> ending) =>
        _inheritedByEnded += (await NodeCounters.NowAsync(ending)).Inherited;

    private string ConfigFile => Path.Combine(_options.Directory, "cluster.json");

    private Task<ClusterStatus> ViewAsync() => Client.GetClusterAsync();

    private static string Describe(ClusterStatus? view) => view is null
        ? "nothing was answered"
        : $"{string.Join("; ", view.Nodes)}; {view.LeaderlessCount} vnodes without a leader";

    private JsonObject Configuration() => new()
    {
        ["TimeMachine"] = new JsonObject
        {
            ["Cluster"] = new JsonObject { ["Id"] = Id },
            ["Sql"] = new JsonObject
            {
                ["Provider"] = _options.Postgres is null ? "sqlite" : "postgresql",
                ["ConnectionString"] = _options.Postgres ?? $"Data Source={SqlFile}",
            },
            ["Webhooks"] = new JsonObject { ["AllowLoopback"] = true },
            ["Api"] = _options.ApiKey is { } key
                ? new JsonObject { ["Keys"] = new JsonArray(EntryOf(key)) }
                : new JsonObject { ["AllowAnonymous"] = true },
            ["Node"] = _options.VNodes is { } count ? new JsonObject { ["VNodes"] = count } : [],
        },
    };

    private static JsonObject EntryOf(string key) => new()
    {
        ["Name"] = Id,
        ["Sha256"] = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key))),
        ["Scopes"] = new JsonArray("read:*", "write:*", "admin:*", "cluster:read", "cluster:admin"),
    };
}
