using System.Text;
using TimeMachine.Chaos;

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
    private const int TriesMax = 600;
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);
    private readonly HttpClient _http = new();
    private readonly string? _key;

    private Target(LoadOptions options, ChaosCluster? own, string directory)
    {
        (Options, Own, Directory) = (options, own, directory);
        Urls = own is null ? options.Cluster : [.. own.Nodes.Select(static node => new Uri(node.RestUrl))];

        // The file has the key alone, or a whole Authorization header.
        _key = options.KeyFile is { } file ? File.ReadAllText(file).Trim().Split(' ')[^1] : null;
    }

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
    public RestClients Connect(int count) => new(Urls, _key, count);

    public async Task<string[]> ReadMetricsAsync(Uri node) =>
        (await _http.GetStringAsync(new Uri(node, "/metrics"))).Split('\n');

    /// <summary>Creates or replaces a route.</summary>
    public async Task PutRouteAsync(string route, Uri url, bool isPaused = false)
    {
        using var client = new RestClient(Urls[0], _key);
        var body = $$"""{"webhook_url":"{{url}}","paused":{{(isPaused ? "true" : "false")}}}""";
        await RepeatAsync(client, $"PUT /route/{Database}/{route}", body, static () => true);
    }

    /// <summary>Stores jobs in batches, and repeats a batch until all of it is stored.</summary>
    /// <param name="count">The number of jobs.</param>
    /// <param name="jobAt">Returns the JSON of the job with an index.</param>
    public async Task StoreAsync(int count, Func<int, string> jobAt)
    {
        using var clients = Connect(BatchClients);
        var taken = 0;
        await Task.WhenAll(clients.Select(async client =>
        {
            while (Interlocked.Add(ref taken, BatchJobs) - BatchJobs is var first && first < count)
            {
                var size = Math.Min(BatchJobs, count - first);
                var body = JobText.ArrayOf(Enumerable.Range(first, size).Select(jobAt));
                await RepeatAsync(client, CreateMany, body, () => JobText.CountStored(client.Body) == size);
            }
        }));
    }

    public void Dispose()
    {
        _http.Dispose();
        Own?.Dispose();
        System.IO.Directory.Delete(Directory, recursive: true);
    }

    private static async Task RepeatAsync(RestClient client, string target, string body, Func<bool> isDone)
    {
        for (var tries = 1; ; tries++)
        {
            var status = await client.SendAsync(target, body).AsTask().WaitAsync(Loops.Patience);
            if (status is 200 or 201 && isDone())
            {
                return;
            }

            if (tries == TriesMax || status is not (0 or 200 or 429 or 503))
            {
                var text = Encoding.UTF8.GetString(client.Body[..Math.Min(client.Body.Length, 500)]);
                throw new HttpRequestException($"{target} was answered with {status}: {text}");
            }

            await Task.Delay(RetryPause);
        }
    }
}
