namespace TimeMachine.Api.Endpoints.Databases;

/// <summary>A database: the limits that were set for it, the limits in force, and how much of them is used.</summary>
internal sealed class DatabaseResponse : DatabaseLimits, IVersioned
{
    private readonly Database _database;

    internal DatabaseResponse(Database database)
        : base(database.Record) => _database = database;

    /// <summary>The name of the database.</summary>
    /// <example>demo</example>
    public string Db => _database.Record.Name;

    /// <summary>The limits in force.</summary>
    [JsonPropertyOrder(1)]
    public DatabaseLimits Effective => new(_database.Effective);

    /// <summary>The present usage.</summary>
    [JsonPropertyOrder(1)]
    public UsageResponse Usage =>
        new(_database.RouteCount, _database.JobCount, _database.JobBytes, _database.DeadCount, _database.UnknownCount);

    /// <summary>The version of the limits. Each change increases it. 0 if no limits were set.</summary>
    [JsonPropertyOrder(1)]
    public long Version => _database.Version;

    /// <summary>The same as the cluster's <c>fingerprint</c>, for a key that may only read this database. Absent in
    /// lists.</summary>
    /// <example>3fa85f64</example>
    [JsonPropertyOrder(1)]
    public string? Fingerprint => _database.Fingerprint;
}

/// <summary>The present usage.</summary>
/// <param name="Routes">The number of routes. A route of more than 4 KiB counts as several.</param>
/// <param name="Jobs">The number of unfinished jobs. Absent in lists.</param>
/// <param name="JobBytes">The bytes of stored jobs. Absent in lists.</param>
/// <param name="Dead">The number of dead jobs. Only in the list with <c>undecided</c>.</param>
/// <param name="Unknown">The number of unknown jobs, including those in doubt. Only in that list.</param>
internal sealed record UsageResponse(int Routes, long? Jobs, long? JobBytes, long? Dead, long? Unknown);

/// <summary>A page of databases.</summary>
/// <param name="Databases">Ordered by name.</param>
/// <param name="Cursor">Send it as <c>cursor</c> to get the next page. <c>null</c> on the last page.</param>
internal sealed record DatabasePageResponse(
    [property: MaxLength(Limits.PageItemsMax)] IEnumerable<DatabaseResponse> Databases,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? Cursor);
