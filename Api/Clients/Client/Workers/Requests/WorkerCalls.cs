using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>The requests of a worker, for the route or the watch at <paramref name="path"/>. A call tries each node at
/// most once, so that the worker learns of a failure at once. It fails only with <see cref="TimeMachineException"/>.
/// </summary>
/// <remarks>Pulls and watches stay with one node of <paramref name="home"/>, because jobs that were claimed for one
/// pull wait there for the next.</remarks>
internal sealed class WorkerCalls(RestConnection connection, string path, string? version, NodeAddresses home)
{
    /// <summary>With the longest ids and progress, a request for so many leases stays within the limit of a body.
    /// </summary>
    public const int LeasesMax = 400;

    private const int JobsMax = 1_000;

    /// <summary>A node responds within 2 s. After this time, the next node still has time before a first lease ends.
    /// A pull gets this time on top of its wait.</summary>
    private static readonly TimeSpan TryMax = TimeSpan.FromSeconds(2.5);

    /// <summary>The second segment of a route's path and of a watch's is the database.</summary>
    private string WatchPath => $"/watch/{path.Split('/')[2]}";

    /// <param name="body">The request.</param>
    /// <param name="offersReceipts">Whether the worker will send a receipt.</param>
    /// <param name="stop">Lets the open try end, but begins no further one.</param>
    /// <param name="cancellationToken">Ends the open try.</param>
    public Task<PulledJobs> PullAsync(
        PullBody body, bool offersReceipts, CancellationToken stop, CancellationToken cancellationToken)
    {
        var request = PullOf(body) with { TryTimeout = TryMax, UsesReceipts = offersReceipts, HasLargeResponse = true };
        return TryEachAsync(
            home, url => TryAsync(url, request, WorkerJson.Default.PulledJobs, cancellationToken), stop);
    }

    public Task<WatchedRoutes> WatchAsync(WatchBody body, CancellationToken token) =>
        WatchAsync(body, isBusy: false, token);

    /// <summary>Keeps a worker listed that cannot pull.</summary>
    public Task<WatchedRoutes> SendBusyAsync(WatchBody body, CancellationToken token) =>
        WatchAsync(body, isBusy: true, token);

    /// <summary>Returns the same calls on another connection.</summary>
    public WorkerCalls On(RestConnection other) => new(other, path, version, other.Nodes);

    /// <summary>Pulls from a test server. It loses no job and has no other node, so the usual time limit applies.
    /// </summary>
    public Task<PulledJobs> PullOneAsync(string worker, CancellationToken token) =>
        TryAsync(home[0], PullOf(new(Max: 1, TimeSpan.Zero, worker)), WorkerJson.Default.PulledJobs, token);

    /// <summary>Sends one try of a receipt. The first goes to the node of the pulls, and each repeat to the next one.
    /// </summary>
    public async Task<IReadOnlyList<LeaseResult>> SendReceiptAsync(
        ExtendBody body, int tryIndex, TimeSpan limit, CancellationToken cancellationToken)
    {
        var request = ExtendOf(body) with { TryTimeout = limit, UsesReceipts = true };
        var url = home.UrlAfter(tryIndex);
        var response = await TryAsync(url, request, WorkerJson.Default.LeaseResults, cancellationToken)
            .ConfigureAwait(false);
        return response.Results;
    }

    public Task<IReadOnlyList<LeaseResult>> ExtendAsync(ExtendBody body, CancellationToken cancellationToken) =>
        SendAsync(connection.Nodes, ExtendOf(body), cancellationToken);

    /// <summary>Reports follow the pulls. Otherwise slots would wait for a frozen node that the pulls have left.
    /// </summary>
    public Task<IReadOnlyList<LeaseResult>> SettleAsync(SettleBody body, CancellationToken cancellationToken) =>
        SendAsync(home, Post("/settle", body, WorkerJson.Default.SettleBody), cancellationToken);

    /// <summary>Whether another node may give a better response. An overload concerns the whole cluster.</summary>
    private static bool ConcernsOneNode(RequestError error) =>
        error is { Code: not ['E', _, _, _] } or { Status: >= 500 or 408 };

    private Task<WatchedRoutes> WatchAsync(WatchBody body, bool isBusy, CancellationToken token)
    {
        var request = Post("", body, WorkerJson.Default.WatchBody) with
        {
            Path = WatchPath,
            TryTimeout = TryMax,
            ExtraTime = body.Wait,
            WorkerVersion = version,
            IsOfBusyWorker = isBusy,
        };
        return TryEachAsync(home, url => TryAsync(url, request, WorkerJson.Default.WatchedRoutes, token), token);
    }

    private RestRequest PullOf(PullBody body) =>
        Post("/pull", body with { Max = Math.Min(body.Max, JobsMax) }, WorkerJson.Default.PullBody) with
        {
            ExtraTime = body.Wait,
            WorkerVersion = version,
        };

    private RestRequest ExtendOf(ExtendBody body) =>
        Post("/extend", body, WorkerJson.Default.ExtendBody) with { TryTimeout = TryMax, WorkerVersion = version };

    private RestRequest Post<T>(string action, T body, JsonTypeInfo<T> json) =>
        new(HttpMethod.Post, path + action, JsonSerializer.Serialize(body, json)) { IsUntraced = true };

    private async Task<IReadOnlyList<LeaseResult>> SendAsync(
        NodeAddresses nodes, RestRequest request, CancellationToken token)
    {
        var response = await TryEachAsync(
            nodes, url => TryAsync(url, request, WorkerJson.Default.LeaseResults, token), token).ConfigureAwait(false);
        return response.Results;
    }

    private async Task<T> TryEachAsync<T>(NodeAddresses nodes, Func<string, Task<T>> tryAsync, CancellationToken stop)
    {
        var tried = new HashSet<int>();
        while (true)
        {
            var node = nodes.Choose(other => !tried.Contains(other));
            var sentAt = connection.Time.GetTimestamp();
            tried.Add(node);
            try
            {
                var response = await tryAsync(nodes[node]).ConfigureAwait(false);
                nodes.NoteResponse(node);
                return response;
            }
            catch (TimeMachineException failure) when (ConcernsOneNode(failure.Error))
            {
                nodes.NoteFailure(node, connection.Time.GetElapsedTime(sentAt));
                if (tried.Count == nodes.Count || stop.IsCancellationRequested)
                {
                    throw;
                }
            }
        }
    }

    private async Task<T> TryAsync<T>(string url, RestRequest request, JsonTypeInfo<T> json, CancellationToken token)
    {
        try
        {
            var (response, error) = await connection.TryAsync(url, request, key: null, token).ConfigureAwait(false);
            return (response ?? throw new TimeMachineException(error!)).Read(json);
        }
        catch (Exception error) when (error is not TimeMachineException)
        {
            // The application's own HTTP handler may throw anything.
            token.ThrowIfCancellationRequested();
            throw new TimeMachineException(new RequestError
            {
                Message = $"A request to {url} has failed: {ErrorText.Of(error)}",
                Cause = error,
            });
        }
    }
}
