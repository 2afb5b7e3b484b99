using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>
/// The fields of a route to write. A null field gets its default, with one exception: for an existing route,
/// <see cref="IRoutesGrain.PutAsync"/> keeps the stored value if <see cref="IsPaused"/>, <see cref="Headers"/>,
/// <see cref="Authorities"/>, <see cref="ClientCertificate"/> or <see cref="Secrets"/> is null.
/// </summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.route-spec")]
public sealed record RouteSpec
{
    /// <summary>The route's id: 1 to 256 code points.</summary>
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>The URL of the recipient: absolute, http or https, at most 2,048 bytes. Empty for a pull route.
    /// </summary>
    [Id(1)]
    public required string WebhookUrl { get; init; }

    /// <summary>The delivery mode of jobs that do not set one. Default: at least once.</summary>
    [Id(2)]
    public Delivery? Mode { get; init; }

    /// <summary>The timeout of an attempt, in ms: 1 to 60,000, default 10,000. For a pull route: up to a day,
    /// default an hour, or <see cref="Limits.NoTimeoutMs"/> for no limit.</summary>
    [Id(3)]
    public int? TimeoutMs { get; init; }

    /// <summary>A job is dead after this many attempts that were refused or got no response: 1 to 1,000. Default 1,000,
    /// so that <see cref="RetryForMs"/> usually ends the retries first.</summary>
    [Id(4)]
    public int? AttemptsMax { get; init; }

    /// <summary>The backoff after the first failure, in ms: 1 to 86,400,000, and at most <see cref="BackoffMaxMs"/>. It
    /// doubles after each failure. Default 1,000, or <see cref="BackoffMaxMs"/> if that is less.</summary>
    [Id(5)]
    public int? BackoffInitialMs { get; init; }

    /// <summary>The longest backoff, in ms: 1 to 86,400,000. Default 600,000.</summary>
    [Id(6)]
    public int? BackoffMaxMs { get; init; }

    /// <summary>The limit of concurrent attempts in the whole cluster: 1 to 65,535; null for no limit.</summary>
    [Id(7)]
    public int? Concurrency { get; init; }

    /// <summary>The limit of attempts in any second in the whole cluster: 1 to 100,000; null for no limit.</summary>
    [Id(8)]
    public int? RatePerSecond { get; init; }

    /// <summary>Whether the route is paused: its jobs wait. Default: false.</summary>
    [Id(9)]
    public bool? IsPaused { get; init; }

    /// <summary>At most two signing secrets, each <c>whsec_</c> and the base64 of 24 to 64 bytes; never returned. An
    /// empty entry keeps the next stored secret, so a new secret can be put before an existing one.</summary>
    [Id(10)]
    public ImmutableArray<string>? Secrets { get; init; }

    /// <summary>How long a job is retried after its first attempt, in ms: 1 ms to 30 days. Default 3 days.</summary>
    [Id(11)]
    public long? RetryForMs { get; init; }

    /// <summary>Whether jobs that have just become due are sent before the backlog. Default: false.</summary>
    [Id(12)]
    public bool? PrefersNew { get; init; }

    /// <summary>The HTTP method: POST, PUT or PATCH. Default POST.</summary>
    [Id(13)]
    public string? Method { get; init; }

    /// <summary>At most 32 headers that are added to each request. Their values are never returned.</summary>
    [Id(14)]
    public ImmutableArray<RouteHeader>? Headers { get; init; }

    /// <summary>The certificates (PEM) of the authorities that are trusted for the recipient's certificate. They
    /// replace the nodes' default ones. An empty text removes them.</summary>
    [Id(15)]
    public string? Authorities { get; init; }

    /// <summary>The client certificate for the recipient and its private key, as PEM. An empty text removes it. The
    /// text is never returned.</summary>
    [Id(16)]
    public string? ClientCertificate { get; init; }

    /// <summary>The id of another route of the database. It gets a notification job for each job that becomes dead or
    /// unknown. Default: none.</summary>
    [Id(17)]
    public string? OnDead { get; init; }

    /// <summary>How the jobs are delivered. It cannot be changed. Default: by webhook; a patch needs no type.</summary>
    [Id(18)]
    public RouteType? Type { get; init; }

    /// <summary>For a pull route, the first lease of a job, in ms: 1,000 to 3,600,000. Default 5,000.</summary>
    [Id(19)]
    public int? LeaseMs { get; init; }

    /// <summary>Whether a failed attempt keeps the first 1 KiB of the recipient's response. Default: false.</summary>
    [Id(20)]
    public bool? KeepsResponses { get; init; }

    /// <summary>Whether delivered jobs keep their meta and attempts for a replay. Default: false.</summary>
    [Id(21)]
    public bool? KeepsDelivered { get; init; }

    /// <summary>When attempts may begin. Default: at any time.</summary>
    [Id(22)]
    public OpeningHours? Hours { get; init; }

    /// <summary>Returns a route whose jobs workers pull; see <see cref="IWorkersGrain"/>.</summary>
    public static RouteSpec ForWorkers(string id) => new() { Id = id, WebhookUrl = "", Type = RouteType.Pull };

    /// <summary>Returns only the id, without URL or secrets, so it is safe to log.</summary>
    public override string ToString() => $"route {Id}";
}
