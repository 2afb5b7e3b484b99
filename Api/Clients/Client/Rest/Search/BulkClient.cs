using System.Net;

namespace TimeMachine.Client;

/// <summary>The bulk operations of one database. This class is thread-safe.</summary>
/// <remarks>Each method throws <see cref="TimeMachineException"/> if its request fails.</remarks>
public sealed class BulkClient
{
    private const string NotFound = "E080";
    private const int PauseMsMin = 20;
    private const int PauseMsMax = 1_000;

    /// <summary>A start first counts the jobs, for up to this time.</summary>
    private static readonly TimeSpan CountTime = TimeSpan.FromSeconds(20);

    private readonly TimeMachineClient _client;
    private readonly string _path;

    internal BulkClient(TimeMachineClient client, string database) =>
        (_client, _path) = (client, RestPath.Of("operation", database));

    /// <summary>Starts an operation, which the nodes run in the background.</summary>
    public Task<BulkProgress> StartAsync(
        BulkChange change, ChangeOptions? options = null, CancellationToken cancellationToken = default) =>
        SendAsync(StartOf(change) with { Options = options }, cancellationToken);

    /// <summary>Reads an operation; null if none has this id.</summary>
    public Task<BulkProgress?> GetAsync(string id, CancellationToken cancellationToken = default) =>
        RestReads.OrNullAsync(NotFound, () => SendAsync(new(HttpMethod.Get, PathOf(id)), cancellationToken));

    /// <summary>Lists the running and the newest operations.</summary>
    public async Task<IReadOnlyList<BulkProgress>> ListAsync(CancellationToken cancellationToken = default) =>
        (await _client.ReadAsync(new(HttpMethod.Get, _path), ClientJson.Default.BulkProgressList, cancellationToken)
            .ConfigureAwait(false)).Operations;

    /// <summary>Stops an operation. The jobs that it has changed stay changed.</summary>
    public Task<BulkProgress> StopAsync(string id, CancellationToken cancellationToken = default) =>
        SendAsync(new(HttpMethod.Post, PathOf(id) + "/stop"), cancellationToken);

    /// <summary>Waits until an operation is done. Canceling the wait does not stop the operation.</summary>
    /// <exception cref="TimeMachineException">It has ended earlier, so it may have missed some jobs.</exception>
    public async Task<BulkProgress> WaitAsync(string id, CancellationToken cancellationToken = default)
    {
        for (var pauseMs = PauseMsMin; ; pauseMs = Math.Min(2 * pauseMs, PauseMsMax))
        {
            var operation = await SendAsync(new(HttpMethod.Get, PathOf(id)), cancellationToken).ConfigureAwait(false);
            if (operation.State != BulkState.Running)
            {
                return operation.State == BulkState.Done ? operation : throw NotDone(operation);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(pauseMs), _client.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Starts an operation and waits until it ends. Throws unless the operation is done.</summary>
    internal async Task<BulkProgress> RunAsync(BulkChange change, CancellationToken token)
    {
        var operation = await SendAsync(StartOf(change) with { MayBeDirect = true }, token).ConfigureAwait(false);
        if (operation.State == BulkState.Done)
        {
            return operation;
        }

        try
        {
            var ended = await WaitAsync(operation.Id!, token).ConfigureAwait(false);
            return ended with { Warning = ended.Warning ?? operation.Warning };
        }
        catch (TimeMachineException failure) when (failure.Error.Details?.Operation is null)
        {
            throw new TimeMachineException(
                failure.Error with { MayHaveTakenEffect = true },
                $"The operation {operation.Id} has started, but its progress cannot be read. {failure.Message}");
        }
    }

    private static TimeMachineException NotDone(BulkProgress operation) => new(new RequestError
    {
        Message = $"The operation {operation.Id} is {operation.State.ToString().ToLowerInvariant()}, "
            + "so it may have missed some jobs.",
        Status = (int)HttpStatusCode.OK,
        Details = new() { Operation = operation.Id },
        MayHaveTakenEffect = true,
    });

    private RestRequest StartOf(BulkChange change)
    {
        Delays.RequireFinite(change?.By);
        var json = JsonSerializer.Serialize(change!, ClientJson.Default.BulkChange);
        return new RestRequest(HttpMethod.Post, _path, json) { ExtraTime = CountTime };
    }

    private async Task<BulkProgress> SendAsync(RestRequest request, CancellationToken token)
    {
        var operation = await _client.ReadAsync(request, ClientJson.Default.BulkProgress, token).ConfigureAwait(false);
        _client.Warnings.Note(request.Path, operation.Warning);
        return operation;
    }

    private string PathOf(string id) => _path + RestPath.Of(id);
}
