namespace TimeMachine.Client;

/// <summary>A stored route.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Version">Its version, which rises with each change.</param>
/// <param name="Spec">Its settings without its credentials. A put of a changed copy keeps the credentials.</param>
/// <param name="SecretCount">The number of its signing secrets.</param>
/// <param name="IsDeleting">Whether it is being deleted.</param>
public sealed record StoredRoute(string Id, long Version, RouteSpec Spec, int SecretCount, bool IsDeleting)
{
    /// <summary>The database that it is in.</summary>
    public string? Database { get; init; }

    /// <summary>The authorities that may issue the recipient's certificate; null if the route names none.</summary>
    public IReadOnlyList<RouteCertificate>? Authorities { get; init; }

    /// <summary>The certificate that it shows to the recipient; null if it has none.</summary>
    public RouteCertificate? ClientCertificate { get; init; }

    /// <summary>Whether it is within its hours now, even if it is paused; null if it has no hours.</summary>
    public bool? IsOpenNow { get; init; }

    /// <summary>Its next opening; null if it has no hours, or stays open for a year.</summary>
    public DateTimeOffset? OpensAt { get; init; }

    /// <summary>Its next closing; null if it has no hours, or stays open for a year.</summary>
    public DateTimeOffset? ClosesAt { get; init; }

    /// <summary>When a job that always fails becomes dead.</summary>
    public GivingUp? GivesUp { get; init; }

    /// <summary>Whether a restore, a fill or a repair has paused it, and nobody has paused or resumed it since.
    /// </summary>
    public bool IsPausedByRestore { get; init; }
}

/// <summary>When a route gives up on a job whose attempts all fail at once. The pauses are random, so the times are
/// estimates.</summary>
/// <param name="Attempts">The typical number of attempts.</param>
/// <param name="After">The typical time from the first attempt to the last.</param>
/// <param name="AfterLow">The start of the range that has this time for 9 of 10 jobs.</param>
/// <param name="AfterHigh">The end of that range.</param>
/// <param name="Text">The same in sentences for people, with the route's other limits.</param>
public sealed record GivingUp(
    int Attempts,
    [property: JsonPropertyName("after_ms")] TimeSpan After,
    [property: JsonPropertyName("after_low_ms")] TimeSpan AfterLow,
    [property: JsonPropertyName("after_high_ms")] TimeSpan AfterHigh,
    string Text);

/// <summary>The subject and the expiry of a certificate that a route stores.</summary>
public sealed record RouteCertificate(string Subject, DateTimeOffset ExpiresAt);

/// <summary>The result of a route's test.</summary>
/// <param name="Duration">How long the request took.</param>
/// <param name="Status">The recipient's HTTP status; null if there was no response.</param>
/// <param name="Error">Why the test failed, such as <c>timeout</c>; null if it did not.</param>
/// <param name="Message">The start of a failed response, if the route keeps responses; otherwise null.</param>
public sealed record RouteTestResult(
    [property: JsonPropertyName("ms")] TimeSpan Duration,
    int? Status = null,
    string? Error = null,
    string? Message = null);

internal sealed record RouteTestBody([property: JsonConverter(typeof(RawJsonConverter))] string Meta);

/// <summary>The fields of a route's response that <see cref="RouteSpec"/> lacks, or has in another form.</summary>
internal sealed record RouteHead(
    string Id,
    long Version,
    int SecretCount,
    bool Deleting = false,
    string? Db = null,
    IReadOnlyList<RouteCertificate>? Authorities = null,
    RouteCertificate? ClientCertificate = null,
    bool? OpenNow = null,
    DateTimeOffset? OpensAt = null,
    DateTimeOffset? ClosesAt = null,
    GivingUp? GivesUp = null,
    bool? PausedByRestore = null);

internal sealed record StoredRoutePage(IReadOnlyList<StoredRoute> Routes, string? Cursor);
