using Microsoft.AspNetCore.Http;
using TimeMachine.Api.Access;
using TimeMachine.Api.Http;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Operations;

/// <summary>A request that was matched, let in and whose path, query and headers are fine.</summary>
internal sealed class ApiCall(ApiServices services, Operation operation, HttpContext http)
{
    /// <summary>A body has this time, and a second for each MiB.</summary>
    private static readonly TimeSpan BodyTime = TimeSpan.FromSeconds(30);

    private const int BytesPerSecondMin = 1024 * 1024;

    /// <summary>The database's name; empty if the path has none.</summary>
    public string Database { get; init; } = "";

    /// <summary>The collection's name; empty if the path has none.</summary>
    public string Collection { get; init; } = "";

    /// <summary>The id that the path names, or, once it is known, what a request without one is about: a new route or
    /// key, or a node. Empty for none.</summary>
    public string Id { get; set; } = "";

    /// <summary>Who sent the request.</summary>
    public required Caller Caller { get; init; }

    /// <summary>The query.</summary>
    public required IReadOnlyDictionary<string, string> Query { get; init; }

    /// <summary>What the headers ask for; null for nothing.</summary>
    public RequestOptions? Options { get; init; }

    /// <summary>The jobs of the path's collection.</summary>
    public IJobsGrain Jobs => services.Grains.Jobs(Database, Collection);

    /// <summary>The most frequent calls for jobs.</summary>
    public IJobCalls JobCalls => services.Jobs;

    /// <summary>The path's collection.</summary>
    public CollectionName Name => new(Database, Collection);

    /// <summary>The routes of the path's database.</summary>
    public IRoutesGrain Routes => services.Grains.Routes(Database);

    /// <summary>The limits of the databases.</summary>
    public IDatabasesGrain Databases => services.Grains.Databases();

    /// <summary>Backups.</summary>
    public IBackupGrain Backups => services.Grains.Backups();

    /// <summary>The stored API keys.</summary>
    public IKeysGrain Keys => services.Grains.Keys();

    /// <summary>The API keys of the settings.</summary>
    public IEnumerable<Caller> KeysOfSettings => services.Keys.OfSettings;

    /// <summary>The cluster.</summary>
    public IClusterGrain Cluster => services.Grains.Cluster();

    /// <summary>Whether this process should get traffic.</summary>
    public IReadiness Readiness => services.Readiness;

    /// <summary>The time, in ms since 1970.</summary>
    public long NowMs => services.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Whether the body is lines of JSON.</summary>
    public bool IsLines => MediaType.Of(http.Request.ContentType, operation.TakesLines) == BodyForm.Lines;

    /// <summary>Reads the body, makes something of it, and does something with that.</summary>
    public async Task<Answer> WithBodyAsync<T>(BodyParser<T> parse, Func<T, Task<Answer>> use)
    {
        var (body, refusal) = await ReadBodyAsync();
        if (body is null)
        {
            return Answer.Refused(refusal!);
        }

        using (body)
        {
            var parsed = parse(body.Span, out refusal);
            body.DropBytes();
            return refusal is null ? await use(parsed!) : Answer.Refused(refusal);
        }
    }

    private async Task<(RequestBody? Body, ErrorReply? Refusal)> ReadBodyAsync()
    {
        // The limits of a database must not keep out the request that changes them.
        var payer = operation.IsOfCluster ? "" : Database;
        using var limit = new CancellationTokenSource(TimeForBody(), services.Clock);
        try
        {
            return await RequestBody.ReadAsync(
                http.Request, operation.BodyBytesMax, services.Bodies, payer, limit.Token);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            // What else the connection brings cannot be told apart from this body.
            http.Response.Headers.Connection = "close";
            return (null, limit.IsCancellationRequested ? Refusals.BodyTooSlow : Refusals.BodyNotRead);
        }
    }

    /// <summary>A body that says its length has the time for it, another one the time for the longest.</summary>
    private TimeSpan TimeForBody()
    {
        var bytes = http.Request.ContentLength ?? operation.BodyBytesMax;
        return BodyTime + TimeSpan.FromSeconds((double)bytes / BytesPerSecondMin);
    }
}
