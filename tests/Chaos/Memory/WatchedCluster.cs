using System.Diagnostics;
using System.Text;
using TimeMachine.Chaos.Http;

namespace TimeMachine.Chaos.Memory;

/// <summary>Sends requests to the present processes of a cluster, and repeats them after a refusal for overload. All
/// requests fail with a <see cref="RunFailedException"/> once a process has ended.</summary>
internal sealed class WatchedCluster(ChaosCluster cluster, string? key) : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    // Only prevents waiting forever.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private long _retryCount;

    public List<NodeWatch> Watches { get; } = [.. cluster.Nodes.Select(static node => new NodeWatch(node))];

    public bool HasEnded => Watches.Exists(static watch => watch.HasEnded);

    /// <summary>How often a request was refused for overload, or lost its connection.</summary>
    public long RetryCount => _retryCount;

    public string Memory => $"peak resident memory: {string.Join(", ", Watches)}";

    /// <summary>Returns the options of nodes that each have a copy of all jobs, and no quota for them.</summary>
    public static ChaosOptions Adapt(ChaosOptions options) => options with
    {
        Nodes = options.Copies,
        Settings =
        [
            $"--Node:Replicas={options.Copies}",
            $"--Node:ExpectedNodes={options.Copies}",
            $"--DatabaseDefaults:JobsMax={int.MaxValue}",
            $"--DatabaseDefaults:JobMibMax={int.MaxValue}",
        ],
    };

    public static bool IsOverload(int status) => status is 429 or 503 or 507;

    public RawConnections Connect(int count) =>
        new([.. cluster.Nodes.Select(static node => new Uri(node.RestUrl))], key, count);

    /// <summary>Runs concurrent clients. Each gets a connection and its index.</summary>
    public async Task RunClientsAsync(int count, Func<RawConnection, int, Task> client)
    {
        using var connections = Connect(count);
        await Task.WhenAll(connections.Select((connection, index) => Task.Run(() => client(connection, index))));
    }

    /// <summary>Sends a request until it succeeds, and returns its status.</summary>
    /// <param name="connection">The connection, which then has the body of the response.</param>
    /// <param name="target">The method, a space, and the path.</param>
    /// <param name="body">JSON in ASCII.</param>
    /// <param name="allowed">An error status that the caller handles.</param>
    public async ValueTask<int> SendAsync(
        RawConnection connection, string target, string body = "", int? allowed = null)
    {
        var began = Stopwatch.GetTimestamp();
        for (var isRepeat = false; ; isRepeat = true)
        {
            RequireRunning();
            var status = await connection.SendAsync(target, body).AsTask().WaitAsync(Patience);
            if (status is >= 200 and <= 299 || status == allowed)
            {
                return status;
            }

            if (isRepeat && status == 409 && HasTakenEffect(connection.Body))
            {
                return 200;
            }

            var problem = $"{target} returned {status} {Encoding.UTF8.GetString(connection.Body)}";
            if (status != 0 && !IsOverload(status))
            {
                throw new RunFailedException(problem);
            }

            await BackOffAsync(began, problem);
        }
    }

    /// <summary>Counts a retry, and waits for its turn.</summary>
    /// <param name="began">The timestamp of the first try.</param>
    /// <param name="problem">The reason for the retry.</param>
    public Task BackOffAsync(long began, string problem)
    {
        if (Stopwatch.GetElapsedTime(began) > Patience)
        {
            throw new RunFailedException($"no progress for {Patience.TotalMinutes} minutes: {problem}");
        }

        Interlocked.Increment(ref _retryCount);
        return Task.Delay(Pause);
    }

    public void RequireRunning()
    {
        if (HasEnded)
        {
            throw new RunFailedException("a process has ended");
        }
    }

    public void Dispose() => Watches.ForEach(static watch => watch.Dispose());

    // A create or a cancel conflicts with its own earlier try if that was committed.
    private static bool HasTakenEffect(ReadOnlySpan<byte> conflict) =>
        conflict.IndexOf("\"same_content\":true"u8) >= 0 || conflict.IndexOf("\"state\":\"cancelled\""u8) >= 0;
}
