using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Routes;

/// <summary>A route.</summary>
internal readonly struct RouteResponse(Grains.Interfaces.Route route, bool hasForecast = true) : IVersioned
{
    /// <summary>The id of the route.</summary>
    /// <example>hook</example>
    public string Id => route.Id;

    /// <summary>The database of the route.</summary>
    /// <example>demo</example>
    public string Db => route.Database;

    /// <summary><c>REST</c>: the nodes send webhooks. <c>pull</c>: workers ask for the jobs.</summary>
    [AllowedValues("REST", "pull")]
    public string Type => route.Type == RouteType.Pull ? "pull" : "REST";

    /// <summary>The address of the recipient. Empty for a pull route.</summary>
    /// <example>http://127.0.0.1:9000/hook</example>
    public string WebhookUrl => route.WebhookUrl;

    /// <summary>How often a job without its own <c>mode</c> may be sent.</summary>
    [Modes]
    public string Mode => ModesAttribute.WordOf(route.Mode) ?? ModesAttribute.AtLeastOnce;

    /// <summary>How long an attempt may take, in milliseconds; -1 for no limit.</summary>
    public int TimeoutMs => route.TimeoutMs;

    /// <summary>The first lease of a job, in milliseconds. Only a pull route has it.</summary>
    public int? LeaseMs => route.LeaseMs;

    /// <summary>A job is dead after this number of failures that the recipient caused.</summary>
    public int AttemptsMax => route.AttemptsMax;

    /// <summary>How long a job is retried after its first attempt, in milliseconds.</summary>
    public long RetryForMs => route.RetryForMs;

    /// <summary>The longest pause after the first failure, in milliseconds. Each pause is random.</summary>
    public int BackoffInitialMs => route.BackoffInitialMs;

    /// <summary>The longest pause between two attempts, in milliseconds.</summary>
    public int BackoffMaxMs => route.BackoffMaxMs;

    /// <summary>When a job that always fails becomes dead. It is computed from the other fields.</summary>
    public GivingUpResponse? GivesUp => hasForecast ? GivingUpResponse.Of(route) : null;

    /// <summary>The highest number of open requests or running jobs. Absent if there is no limit.</summary>
    public int? Concurrency => route.Concurrency;

    /// <summary>The highest number of requests per second. Absent if there is no limit.</summary>
    public int? RatePerS => route.RatePerSecond;

    /// <summary>True if nothing is sent for now.</summary>
    public bool Paused => route.IsPaused;

    /// <summary>True if a restore, a fill or a repair has paused the route, and nobody has paused or resumed it since.
    /// Otherwise absent.</summary>
    public bool? PausedByRestore => route.IsPausedByRestore ? true : null;

    /// <summary>The opening hours. Absent if the route has none.</summary>
    public HoursResponse? Hours => route.Hours is { } hours ? HoursResponse.Of(hours) : null;

    /// <summary>Whether the route is within its hours now, even if it is paused. Absent without hours.</summary>
    public bool? OpenNow => route.Hours is null ? null : !route.IsClosed;

    /// <summary>The next opening, in milliseconds since 1970. Absent if the route stays open for a year.</summary>
    public long? OpensAt => route.OpensAtMs;

    /// <summary>The next closing, in milliseconds since 1970. Absent if the route stays open for a year.</summary>
    public long? ClosesAt => route.ClosesAtMs;

    /// <summary>True while the route is being deleted.</summary>
    public bool? Deleting => route.IsDeleting ? true : null;

    /// <summary>True if jobs that have just become due are sent before the backlog.</summary>
    public bool PreferNew => route.PrefersNew;

    /// <summary>The route that is notified of dead and unknown jobs. Absent if there is none.</summary>
    public string? OnDead => route.OnDead;

    /// <summary>True if failed attempts store the start of the response. Absent otherwise.</summary>
    public bool? KeepResponses => route.KeepsResponses ? true : null;

    /// <summary>True if the route keeps the meta and attempts of delivered jobs. Absent otherwise.</summary>
    public bool? KeepDelivered => route.KeepsDelivered ? true : null;

    /// <summary>The HTTP method.</summary>
    /// <example>POST</example>
    public string Method => route.Method;

    /// <summary>The headers that are added to each request, without their values.</summary>
    public IEnumerable<HeaderNameResponse>? Headers =>
        route.HeaderNames.IsEmpty ? null : route.HeaderNames.Select(name => new HeaderNameResponse(name));

    /// <summary>The authorities that may issue the recipient's certificate. Absent if the route has none.</summary>
    public IEnumerable<CertificateResponse>? Authorities =>
        route.Authorities.IsEmpty ? null : route.Authorities.Select(CertificateResponse.Of);

    /// <summary>The certificate to show to the recipient. Absent if there is none.</summary>
    public CertificateResponse? ClientCertificate =>
        route.ClientCertificate is { } certificate ? CertificateResponse.Of(certificate) : null;

    /// <summary>The number of signing secrets.</summary>
    public int SecretCount => route.SecretCount;

    /// <summary>The version of the route. Each change increases it.</summary>
    public long Version => route.Version;
}
