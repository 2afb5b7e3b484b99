using System.Security.Cryptography;
using TimeMachine.Chaos;
using TimeMachine.Chaos.Memory;
using TimeMachine.Client;

namespace TimeMachine.Benchmarks.Load;

/// <summary>The cluster of one round.</summary>
internal sealed class Target : IDisposable
{
    public const string Database = "benchmark";
    public const string Collection = "jobs";
    public const string Create = $"POST /job/{Database}/{Collection}";
    public const string CreateMany = $"{Create}/batch";
    public const int BatchJobs = 1_000;
    public const int BatchClients = 6;
    private const int KeyLength = 48;
    private readonly HttpClient _http = new();

    private Target(LoadOptions options, ChaosCluster? own, string directory, string? key)
    {
        (Options, Own, Directory, Key) = (options, own, directory, key);
        Stores = own is null ? null : new StoreWatcher(directory);
        Urls = own is null ? options.Cluster : [.. own.Nodes.Select(static node => new Uri(node.RestUrl))];
        var settings = new TimeMachineOptions { ApiKey = Key, Database = Database, RetryFor = Loops.Patience };
        Urls.ToList().ForEach(url => settings.Urls.Add(url.AbsoluteUri));
        Client = new TimeMachineClient(settings);
    }

    public TimeMachineClient Client { get; }

    public string? Key { get; }

    /// <summary>Counts the checkpoints and merges of the own cluster; null with <c>--cluster</c>.</summary>
    public StoreWatcher? Stores { get; }

    /// <summary>Whether the warm-up has run.</summary>
    public bool IsWarm { get; set; }

    public LoadOptions Options { get; }

    /// <summary>The nodes that the benchmark has started; null with <c>--cluster</c>.</summary>
    public ChaosCluster? Own { get; }

    /// <summary>A temporary directory. It is on the disk of the own cluster.</summary>
    public string Directory { get; }

    public IReadOnlyList<Uri> Urls { get; }

    /// <summary>The length of a measurement.</summary>
    public TimeSpan Length => TimeSpan.FromSeconds(Options.Seconds);

    /// <summary>The length of another warm-up, for code that the common one does not run.</summary>
    public TimeSpan ExtraWarmUp => TimeSpan.FromSeconds(Options.WarmUpSeconds / 3.0);

    /// <summary>Starts nodes that require a key on empty disks, unless the options name a cluster.</summary>
    /// <param name="options">The command line.</param>
    /// <param name="adapt">Changes the usual options of the nodes; null to keep them.</param>
    public static async Task<Target> StartAsync(LoadOptions options, Func<ChaosOptions, ChaosOptions>? adapt)
    {
        var directory = System.IO.Directory.CreateTempSubdirectory("time-machine-load-").FullName;
        if (options.Cluster.Count > 0)
        {
            // The file has the key alone, or a whole Authorization header.
            var key = options.KeyFile is { } file ? (await File.ReadAllTextAsync(file)).Trim().Split(' ')[^1] : null;
            return new Target(options, null, directory, key);
        }

        var nodes = new ChaosOptions
        {
            Directory = directory,
            FirstPort = options.FirstPort,
            Silo = options.Silo,
            Nodes = options.Nodes,
            ApiKey = RandomNumberGenerator.GetHexString(KeyLength),
            Settings = options.ExpectsNodes ? [$"--Node:ExpectedNodes={options.Nodes}"] : [],
        };
        nodes = options.Nodes == 1 ? WatchedCluster.Adapt(nodes with { Copies = 1 }) : nodes;
        var own = await ChaosCluster.StartAsync(adapt?.Invoke(nodes) ?? nodes);
        return new Target(options, own, directory, nodes.ApiKey);
    }

    /// <summary>Returns clients that are spread evenly over the nodes.</summary>
    public RawConnections Connect(int count) => new(Urls, Key, count);

    public async Task<string[]> ReadMetricsAsync(Uri node) =>
        (await _http.GetStringAsync(new Uri(node, "/metrics"))).Split('\n');

    /// <summary>Creates or replaces a route.</summary>
    public Task PutRouteAsync(string route, Uri url, bool isPaused = false) =>
        Client.Routes().PutAsync(route, new RouteSpec { WebhookUrl = url.AbsoluteUri, IsPaused = isPaused });

    /// <summary>Stores jobs in concurrent batches.</summary>
    /// <param name="count">The number of jobs.</param>
    /// <param name="jobAt">Returns the job with an index.</param>
    public Task StoreAsync(int count, Func<int, JobSpec> jobAt, int clients = BatchClients) => Parallel.ForEachAsync(
        Enumerable.Range(0, count).Chunk(BatchJobs * BatchClients / clients),
        new ParallelOptions { MaxDegreeOfParallelism = clients },
        async (batch, token) => await Client.Jobs(Collection).CreateManyAsync(batch.Select(jobAt), token));

    public void Dispose()
    {
        Client.Dispose();
        _http.Dispose();
        Stores?.Dispose();
        Own?.Dispose();
        System.IO.Directory.Delete(Directory, recursive: true);
    }
}
