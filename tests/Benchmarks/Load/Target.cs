using TimeMachine.Chaos;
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
    private readonly HttpClient _http = new();
    private readonly string? _key;

    private Target(LoadOptions options, ChaosCluster? own, string directory)
    {
        (Options, Own, Directory) = (options, own, directory);
        Urls = own is null ? options.Cluster : [.. own.Nodes.Select(static node => new Uri(node.RestUrl))];

        // The file has the key alone, or a whole Authorization header.
        _key = options.KeyFile is { } file ? File.ReadAllText(file).Trim().Split(' ')[^1] : null;
        var settings = new TimeMachineOptions { ApiKey = _key, Database = Database, RetryFor = Loops.Patience };
        Urls.ToList().ForEach(url => settings.Urls.Add(url.AbsoluteUri));
        Client = new TimeMachineClient(settings);
    }

    public TimeMachineClient Client { get; }

    public LoadOptions Options { get; }

    /// <summary>The nodes that the benchmark has started; null with <c>--cluster</c>.</summary>
    public ChaosCluster? Own { get; }

    /// <summary>A temporary directory. It is on the disk of the own cluster.</summary>
    public string Directory { get; }

    public IReadOnlyList<Uri> Urls { get; }

    /// <summary>The length of a measurement.</summary>
    public TimeSpan Length => TimeSpan.FromSeconds(Options.Seconds);

    /// <summary>Starts three nodes on empty disks, unless the options name a cluster.</summary>
    public static async Task<Target> StartAsync(LoadOptions options)
    {
        var directory = System.IO.Directory.CreateTempSubdirectory("time-machine-load-").FullName;
        var nodes = new ChaosOptions { Directory = directory, FirstPort = options.FirstPort, Silo = options.Silo };
        return new Target(options, options.Cluster.Count > 0 ? null : await ChaosCluster.StartAsync(nodes), directory);
    }

    /// <summary>Returns clients that are spread evenly over the nodes.</summary>
    public RawConnections Connect(int count) => new(Urls, _key, count);

    public async Task<string[]> ReadMetricsAsync(Uri node) =>
        (await _http.GetStringAsync(new Uri(node, "/metrics"))).Split('\n');

    /// <summary>Creates or replaces a route.</summary>
    public Task PutRouteAsync(string route, Uri url, bool isPaused = false) =>
        Client.Routes().PutAsync(route, new RouteSpec { WebhookUrl = url.AbsoluteUri, IsPaused = isPaused });

    /// <summary>Stores jobs in concurrent batches.</summary>
    /// <param name="count">The number of jobs.</param>
    /// <param name="jobAt">Returns the job with an index.</param>
    public Task StoreAsync(int count, Func<int, JobSpec> jobAt) => Parallel.ForEachAsync(
        Enumerable.Range(0, count).Chunk(BatchJobs),
        new ParallelOptions { MaxDegreeOfParallelism = BatchClients },
        async (batch, token) => await Client.Jobs(Collection).CreateManyAsync(batch.Select(jobAt), token));

    public void Dispose()
    {
        Client.Dispose();
        _http.Dispose();
        Own?.Dispose();
        System.IO.Directory.Delete(Directory, recursive: true);
    }
}
