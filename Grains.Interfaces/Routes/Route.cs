using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>A stored route, without its credentials.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.route")]
public sealed record Route
{
    /// <summary>The database's name.</summary>
    [Id(0)]
    public required string Database { get; init; }

    /// <summary>The route's id, unique within its database.</summary>
    [Id(1)]
    public required string Id { get; init; }

    /// <summary>The URL of the recipient; empty for a pull route.</summary>
    [Id(2)]
    public required string WebhookUrl { get; init; }

    /// <summary>The delivery mode of jobs that do not set one.</summary>
    [Id(3)]
    public Delivery Mode { get; init; }

    /// <summary>The timeout of an attempt, in ms; <see cref="Limits.NoTimeoutMs"/> for none.</summary>
    [Id(4)]
    public int TimeoutMs { get; init; }

    /// <summary>How many failed attempts make a job dead.</summary>
    [Id(5)]
    public int AttemptsMax { get; init; }

    /// <summary>The backoff after the first failure, in ms.</summary>
    [Id(6)]
    public int BackoffInitialMs { get; init; }

    /// <summary>The longest backoff, in ms.</summary>
    [Id(7)]
    public int BackoffMaxMs { get; init; }

    /// <summary>The maximum number of concurrent attempts in the whole cluster; null for no limit.</summary>
    [Id(8)]
    public int? Concurrency { get; init; }

    /// <summary>The maximum number of attempts in any second in the whole cluster; null for no limit.</summary>
    [Id(9)]
    public int? RatePerSecond { get; init; }

    /// <summary>Whether the route is paused: its jobs wait.</summary>
    [Id(10)]
    public bool IsPaused { get; init; }

    /// <summary>Whether the route is being deleted.</summary>
    [Id(11)]
    public bool IsDeleting { get; init; }

    /// <summary>The number of signing secrets: 0 to 2.</summary>
    [Id(12)]
    public int SecretCount { get; init; }

    /// <summary>The number of the command that last changed the route. It never decreases.</summary>
    [Id(13)]
    public long Version { get; init; }

    /// <summary>How long a job is retried after its first attempt, in ms.</summary>
    [Id(14)]
    public long RetryForMs { get; init; }

    /// <summary>Whether jobs that have just become due are sent before the backlog.</summary>
    [Id(15)]
    public bool PrefersNew { get; init; }

    /// <summary>The HTTP method: POST, PUT or PATCH.</summary>
    [Id(16)]
    public string Method { get; init; } = RouteDefaults.Method;

    /// <summary>The names of the headers that are added to each request.</summary>
    [Id(17)]
    public ImmutableArray<string> HeaderNames { get; init; } = [];

    /// <summary>The authorities trusted for the recipient's certificate; empty for the nodes' default ones.</summary>
    [Id(18)]
    public ImmutableArray<CertificateSummary> Authorities { get; init; } = [];

    /// <summary>The client certificate that is presented to the recipient; null for none.</summary>
    [Id(19)]
    public CertificateSummary? ClientCertificate { get; init; }

    /// <summary>The id of the route that is notified of dead and unknown jobs; null for none.</summary>
    [Id(20)]
    public string? OnDead { get; init; }

    /// <summary>How the jobs are delivered.</summary>
    [Id(21)]
    public RouteType Type { get; init; }

    /// <summary>The first lease of a job, in ms; null for a webhook route.</summary>
    [Id(22)]
    public int? LeaseMs { get; init; }

    /// <summary>Whether a failed attempt keeps the start of the recipient's response.</summary>
    [Id(23)]
    public bool KeepsResponses { get; init; }

    /// <summary>Whether the route's delivered jobs keep their meta and attempts.</summary>
    [Id(24)]
    public bool KeepsDelivered { get; init; }

    /// <summary>When attempts may begin; null for at any time.</summary>
    [Id(25)]
    public OpeningHours? Hours { get; init; }

    /// <summary>Whether the route is outside its hours now. A pause does not change this.</summary>
    [Id(26)]
    public bool IsClosed { get; init; }

    /// <summary>The next opening, in ms since 1970; null without hours, or if the route stays open for a year.
    /// </summary>
    [Id(27)]
    public long? OpensAtMs { get; init; }

    /// <summary>The next closing, in ms since 1970; null without hours, or if the route stays open for a year.
    /// </summary>
    [Id(28)]
    public long? ClosesAtMs { get; init; }

    /// <summary>Whether a restore, a fill or a repair has paused the route, and nobody has paused or resumed it since.
    /// </summary>
    [Id(29)]
    public bool IsPausedByRestore { get; init; }
}
