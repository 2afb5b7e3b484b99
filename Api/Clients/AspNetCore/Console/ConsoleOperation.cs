namespace TimeMachine.AspNetCore;

/// <summary>An operation of the REST interface that a mapped console may call.</summary>
/// <remarks>The application's key may allow much more, so <see cref="Allowed"/> is the only guard. Add an operation
/// only if the console calls it, and if it neither reads nor changes anything outside the database in its path.
/// </remarks>
/// <param name="Method">The HTTP method.</param>
/// <param name="Template">The path as in the OpenAPI document, without the first slash.</param>
internal sealed record ConsoleOperation(string Method, string Template)
{
    private const string DatabasePart = "{db}";

    private readonly string[] _parts = Template.Split('/');

    /// <summary>The console gets only the scopes that apply to its user and database.</summary>
    public static ConsoleOperation WhoAmI { get; } = new("GET", "whoami");

    /// <summary>The console gets no text that could name another database.</summary>
    public static ConsoleOperation Health { get; } = new("GET", "cluster/health");

    public static ConsoleOperation Events { get; } = new("GET", "event/{db}");

    /// <summary>The only operation for which a node gets the user's name.</summary>
    public static ConsoleOperation BulkStart { get; } = new("POST", "operation/{db}") { IsSlow = true };

    public static ConsoleOperation ErrorPage { get; } = new("GET", "errors/{code}");

    /// <summary>Whether a read-only user is refused.</summary>
    public bool IsChange { get; private init; } = Method != "GET";

    /// <summary>Whether a node may need up to a minute.</summary>
    public bool IsSlow { get; private init; }

    /// <inheritdoc cref="RestRequest.IsRepeatable"/>
    public bool IsRepeatable { get; private init; } = true;

    private static ConsoleOperation[] Allowed { get; } =
    [
        WhoAmI,
        Health,
        Events,
        ErrorPage,
        new("GET", "database/{db}"),
        new("GET", "application/{db}"),
        new("GET", "activity/{db}"),
        new("GET", "activity/{db}/history"),
        new("GET", "activity/{db}/links"),
        new("GET", "activity/{db}/workers"),
        new("GET", "count/{db}"),
        new("GET", "count/{db}/collections"),
        new("GET", "count/{db}/due"),
        new("GET", "count/{db}/forecast"),
        new("GET", "count/{db}/lanes"),
        new("GET", "count/{db}/reasons"),
        new("GET", "count/{db}/routes"),

        new("GET", "job/{db}"),
        new("POST", "job/{db}/{collection}"),
        new("GET", "job/{db}/{collection}/{id}"),
        new("PUT", "job/{db}/{collection}/{id}"),
        new("DELETE", "job/{db}/{collection}/{id}"),
        new("POST", "job/{db}/{collection}/{id}/give-up"),
        new("POST", "job/{db}/{collection}/{id}/move"),
        new("POST", "job/{db}/{collection}/{id}/redrive"),
        new("POST", "job/{db}/{collection}/{id}/replay"),
        new("POST", "job/{db}/{collection}/{id}/run"),
        new("GET", "lane/{db}"),
        new("GET", "lane/{db}/{collection}/{key}"),
        new("PUT", "lane/{db}/{collection}/{key}"),
        new("DELETE", "lane/{db}/{collection}/{key}"),

        new("GET", "operation/{db}"),
        BulkStart,
        new("GET", "operation/{db}/{id}"),
        new("POST", "operation/{db}/{id}/stop"),

        new("GET", "schedule/{db}"),
        new("POST", "schedule/{db}/{collection}"),
        new("POST", "schedule/{db}/{collection}/preview") { IsChange = false },
        new("GET", "schedule/{db}/{collection}/{id}"),
        new("PATCH", "schedule/{db}/{collection}/{id}"),
        new("DELETE", "schedule/{db}/{collection}/{id}"),
        new("POST", "schedule/{db}/{collection}/{id}/backfill") { IsSlow = true },
        new("POST", "schedule/{db}/{collection}/{id}/pause"),
        new("POST", "schedule/{db}/{collection}/{id}/resume"),
        new("POST", "schedule/{db}/{collection}/{id}/run"),

        new("GET", "route/{db}"),
        new("POST", "route/{db}") { IsSlow = true },
        new("GET", "route/{db}/{id}"),
        new("PATCH", "route/{db}/{id}") { IsSlow = true },
        new("DELETE", "route/{db}/{id}") { IsSlow = true },
        new("POST", "route/{db}/{id}/pause") { IsSlow = true },
        new("POST", "route/{db}/{id}/resume") { IsSlow = true },
        new("POST", "route/{db}/{id}/test") { IsSlow = true, IsRepeatable = false },
    ];

    /// <summary>Returns the operation that a request names; null if it is not allowed, or names another database.
    /// </summary>
    public static ConsoleOperation? Find(string method, string[] names, string database) =>
        Array.Find(Allowed, operation => operation.Method == method && operation.Matches(names, database));

    private bool Matches(string[] names, string database) => names.Length == _parts.Length
        && _parts.Zip(names).All(pair => pair.First switch
        {
            DatabasePart => pair.Second == database,
            ['{', ..] => true,
            _ => pair.Second == pair.First,
        });
}
