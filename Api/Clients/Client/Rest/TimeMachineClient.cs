using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <summary>A client of a cluster's REST interface. It is thread-safe: create one for the whole application.</summary>
/// <remarks>A request that fails temporarily is repeated on the other nodes, with the same idempotency key. Requests
/// that fail for good throw <see cref="TimeMachineException"/>. If you cancel a call, its change may still take effect.
/// </remarks>
public sealed partial class TimeMachineClient : IDisposable
{
    private readonly RestConnection _connection;

    /// <summary>Creates a client. It connects at the first request.</summary>
    /// <exception cref="ArgumentException">A setting is invalid.</exception>
    public TimeMachineClient(TimeMachineOptions options)
        : this(options, applicationLog: null)
    {
    }

    internal TimeMachineClient(TimeMachineOptions options, ILogger? applicationLog)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (options.FindProblem() is { } problem)
        {
            throw new ArgumentException(problem);
        }

        (_connection, Database) = (new RestConnection(options), options.Database);
        Warnings = new WarningLog(options.Logger ?? applicationLog);
    }

    /// <summary>The database that is used if a call names none.</summary>
    public string Database { get; }

    internal WarningLog Warnings { get; }

    internal LaneCheck LaneCheck => LazyInitializer.EnsureInitialized(ref field, () => new LaneCheck(this));

    internal RestConnection Connection => _connection;

    internal PutSchedules PutSchedules { get; } = new();

    internal TimeProvider Time => _connection.Time;

    /// <summary>Calls <see cref="Declarations.SupplyRoutesAsync"/>. It is null if nothing is declared.</summary>
    internal Func<RequestError, CancellationToken, Task<RequestError?>>? SupplyRoutes { get; init; }

    /// <summary>Runs before each request. It is set if jobs must wait for the application's declarations.</summary>
    internal Func<RestRequest, CancellationToken, Task>? Admit { get; set; }

    /// <summary>Returns the operations on a collection's jobs. <see cref="IJobScheduler"/> offers them with types.
    /// </summary>
    public JobsClient Jobs(string collection, string? database = null) => new(this, database ?? Database, collection);

    /// <summary>Returns the operations on a collection's recurring schedules.</summary>
    public SchedulesClient Schedules(string collection, string? database = null) =>
        new(this, database ?? Database, collection);

    /// <summary>Returns the operations on a database's routes.</summary>
    public RoutesClient Routes(string? database = null) => new(this, database ?? Database);

    /// <summary>Reads the nodes and vnodes of the cluster. Needs the scope <c>cluster:read</c>.</summary>
    public Task<ClusterStatus> GetClusterAsync(CancellationToken cancellationToken = default) =>
        GetAsync("/cluster", ClientJson.Default.ClusterStatus, cancellationToken);

    /// <summary>Sends any request of the REST interface, with the same retries as the other methods.</summary>
    /// <returns>A response with a status from 200 to 299.</returns>
    /// <exception cref="TimeMachineException">The request was refused, or no node responded in time.</exception>
    public Task<RestResponse> SendAsync(RestRequest request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return request.Path.StartsWith('/')
            ? RunAsync(request, cancellationToken)
            : throw new ArgumentException("The path must start with a slash.", nameof(request));
    }

    /// <summary>Closes the connections.</summary>
    public void Dispose() => _connection.Dispose();

    private async Task<RestResponse> RunAsync(RestRequest request, CancellationToken token)
    {
        await (Admit?.Invoke(request, token) ?? Task.CompletedTask).ConfigureAwait(false);
        await PutSchedules.NoteAsync(request, token).ConfigureAwait(false);
        var response = await RunWithRoutesAsync(request, token).ConfigureAwait(false);
        if (request.IsChange)
        {
            Warnings.Note(request, response);
        }

        return response;
    }

    private async Task<RestResponse> RunWithRoutesAsync(RestRequest request, CancellationToken token)
    {
        try
        {
            return await new RestCall(_connection, request).RunAsync(token).ConfigureAwait(false);
        }
        catch (TimeMachineException refusal)
            when (request.NeedsRoute && refusal.Error.LacksRoute && SupplyRoutes is not null)
        {
            if (await SupplyRoutes(refusal.Error, token).ConfigureAwait(false) is { } error)
            {
                throw new TimeMachineException(error);
            }
        }

        return await new RestCall(_connection, request).RunAsync(token).ConfigureAwait(false);
    }

    private Task<T> GetAsync<T>(string target, JsonTypeInfo<T> type, CancellationToken token) =>
        this.ReadAsync(new(HttpMethod.Get, target), type, token);

    private string PathOf(string subject, string? database) => RestPath.Of(subject, database ?? Database);
}
