using System.Text.Json.Serialization.Metadata;
using TimeMachine.AspNetCore;

namespace TimeMachine.Client;

/// <summary>The three requests of a worker, for the route at <paramref name="path"/>.</summary>
/// <remarks>Pulls stay with one node, because jobs that were claimed for one pull wait there for the next.</remarks>
internal sealed class WorkerCalls(TimeMachineClient client, RestConnection connection, string path)
{
    /// <summary>With the longest ids and errors, a request for so many leases stays within the limit of a body.
    /// </summary>
    public const int LeasesMax = 400;

    private const int JobsMax = 1_000;

    /// <summary>A node responds within 2 s. After this time, the next node still has time before a first lease ends.
    /// A pull gets this time on top of its wait.</summary>
    public static readonly TimeSpan TryMax = TimeSpan.FromSeconds(2.5);

    private readonly NodeAddresses _home = connection.Nodes.Staying();

    public Task<PulledJobs> PullAsync(
        int freeCount, TimeSpan wait, string worker, bool offersReceipts, CancellationToken cancellationToken)
    {
        var request = PullOf(freeCount, wait, worker) with { TryTimeout = TryMax, UsesReceipts = offersReceipts };
        return SendPullAsync(request with { HasLargeResponse = true }, cancellationToken);
    }

    /// <summary>Pulls from a test server. It loses no job and has no other node, so the usual time limit applies.
    /// </summary>
    public Task<PulledJobs> PullOneAsync(string worker, CancellationToken cancellationToken) =>
        SendPullAsync(PullOf(freeCount: 1, TimeSpan.Zero, worker), cancellationToken);

    /// <summary>Sends one try of a receipt. The first goes to the node of the pulls, and each repeat to the next one.
    /// </summary>
    public async Task<IReadOnlyList<LeaseResult>> SendReceiptAsync(
        ExtendBody body, int tryIndex, TimeSpan limit, CancellationToken cancellationToken)
    {
        var request = ExtendOf(body) with { TryTimeout = limit, UsesReceipts = true };
        var result = await connection.TryAsync(_home.UrlAfter(tryIndex), request, key: null, cancellationToken)
            .ConfigureAwait(false);
        var response = result.Response ?? throw new TimeMachineException(result.Error!);
        return response.Read(ClientJson.Default.LeaseResults).Results;
    }

    public Task<IReadOnlyList<LeaseResult>> ExtendAsync(ExtendBody body, CancellationToken cancellationToken) =>
        SendAsync(ExtendOf(body) with { TryTimeout = TryMax }, cancellationToken);

    /// <summary>Reports follow the pulls. Otherwise slots would wait for a frozen node that the pulls have left.
    /// </summary>
    public Task<IReadOnlyList<LeaseResult>> SettleAsync(
        IReadOnlyList<Settlement> jobs, CancellationToken cancellationToken)
    {
        var request = Post("/settle", new SettleBody(jobs), ClientJson.Default.SettleBody);
        return SendAsync(request with { Nodes = _home }, cancellationToken);
    }

    private RestRequest PullOf(int freeCount, TimeSpan wait, string worker)
    {
        var body = new PullBody(Math.Min(freeCount, JobsMax), wait, worker);
        return Post("/pull", body, ClientJson.Default.PullBody) with { ExtraTime = wait, Nodes = _home };
    }

    private RestRequest ExtendOf(ExtendBody body) => Post("/extend", body, ClientJson.Default.ExtendBody);

    private async Task<PulledJobs> SendPullAsync(RestRequest request, CancellationToken token) =>
        (await client.SendAsync(request, token).ConfigureAwait(false)).Read(ClientJson.Default.PulledJobs);

    private async Task<IReadOnlyList<LeaseResult>> SendAsync(RestRequest request, CancellationToken token) =>
        (await client.SendAsync(request, token).ConfigureAwait(false)).Read(ClientJson.Default.LeaseResults).Results;

    private RestRequest Post<T>(string action, T body, JsonTypeInfo<T> json) =>
        new(HttpMethod.Post, path + action, JsonSerializer.Serialize(body, json));
}

internal sealed record PullBody(int Max, [property: JsonPropertyName("wait_ms")] TimeSpan Wait, string Worker);

internal sealed record PulledJobs(IReadOnlyList<PulledJob> Jobs, bool AwaitsReceipts = false);

internal sealed record ExtendBody(
    IReadOnlyList<string> Leases, [property: JsonPropertyName("lease_ms")] TimeSpan? Length, string Worker);

internal sealed record SettleBody(IReadOnlyList<Settlement> Jobs);

internal sealed record Settlement(
    string Lease, string Outcome, [property: JsonPropertyName("delay_ms")] TimeSpan? Delay = null, string? Error = null)
{
    private const int ErrorCharsMax = 1_024;

    [JsonIgnore]
    public bool IsDone => Outcome == "done";

    public static Settlement Release(PulledJob job) => new(job.Lease, "release");

    public static Settlement Of(PulledJob job, JobResult result) => new(
        job.Lease,
        result == JobResult.Done ? "done" : result.IsNever ? "dead" : "retry",
        result.Delay,
        Cut(result.Reason));

    public static Settlement Failure(PulledJob job, string error) => new(job.Lease, "retry", Error: Cut(error));

    /// <summary>The serializer replaces half a surrogate pair, so the text may be cut anywhere.</summary>
    private static string? Cut(string? error) => error?[..Math.Min(error.Length, ErrorCharsMax)];
}

internal sealed record LeaseResults(IReadOnlyList<LeaseResult> Results);

internal sealed record LeaseResult(string Status, [property: JsonPropertyName("lease_ms")] TimeSpan? Length = null)
{
    public const string Held = "held";
    public const string Cancelled = "cancelled";
    public const string TimedOut = "timed_out";
    public const string Lost = "lost";
    public const string Unavailable = "unavailable";
}
