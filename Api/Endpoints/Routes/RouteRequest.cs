using System.Collections.Immutable;
using TimeMachine.Api.Http;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Routes;

/// <summary>The fields that POST, PUT and PATCH of a route have in common.</summary>
[DisplayName("a route")]
internal abstract class RouteRequest
{
    /// <summary>The id of the route. PUT takes it from the path.</summary>
    /// <example>hook</example>
    [Name]
    public string? Id { get; set; }

    /// <summary><c>REST</c>: the nodes send webhooks. <c>pull</c>: workers ask for the jobs. It cannot be changed.
    /// Default: <c>REST</c>.</summary>
    [AllowedValues("REST", "pull")]
    public string? Type { get; set; }

    /// <summary>The address of the recipient: <c>http</c> or <c>https</c>, at most 2048 bytes, without user, password
    /// and fragment. Required, except for a pull route.</summary>
    /// <example>https://shop.example/hooks/timeout</example>
    [Url, MaxLength(Limits.WebhookUrlBytesMax)]
    public string? WebhookUrl { get; set => field = Note(value, RouteFields.WebhookUrl); }

    /// <summary>How often a job without its own <c>mode</c> may be sent. Default: <c>at_least_once</c>.</summary>
    [Modes]
    public string? Mode { get; set => field = Note(value, RouteFields.Mode); }

    /// <summary>How long an attempt may take, in milliseconds: at most 60000, by default 10000. For a pull route: at
    /// most a day, by default an hour, or -1 for no limit.</summary>
    /// <example>10000</example>
    [Range(Limits.NoTimeoutMs, Limits.PullTimeoutMsMax)]
    public long? TimeoutMs { get; set => field = Note(value, RouteFields.TimeoutMs); }

    /// <summary>For a pull route: the first lease of a job, in milliseconds. Default: 5000.</summary>
    [Range(Limits.LeaseMsMin, Limits.LeaseMsMax)]
    public long? LeaseMs { get; set => field = Note(value, RouteFields.LeaseMs); }

    /// <summary>A job is dead after this number of failures that the recipient caused. Default: 1000.</summary>
    /// <example>1000</example>
    [Range(1, Limits.AttemptsMax)]
    public long? AttemptsMax { get; set => field = Note(value, RouteFields.AttemptsMax); }

    /// <summary>How long a job is retried after its first attempt, in milliseconds. Default: 3 days.</summary>
    /// <example>259200000</example>
    [Range(1, Limits.RetryForMsMax)]
    public long? RetryForMs { get; set => field = Note(value, RouteFields.RetryForMs); }

    /// <summary>The longest pause after the first failure, in milliseconds. Each pause is random, and this limit
    /// doubles after each further failure. Default: 1000.</summary>
    /// <example>1000</example>
    [Range(1, Limits.BackoffMsMax)]
    public long? BackoffInitialMs { get; set => field = Note(value, RouteFields.BackoffInitialMs); }

    /// <summary>The longest pause between two attempts, in milliseconds. Default: 600000.</summary>
    /// <example>600000</example>
    [Range(1, Limits.BackoffMsMax)]
    public long? BackoffMaxMs { get; set => field = Note(value, RouteFields.BackoffMaxMs); }

    /// <summary>The highest number of open requests or running jobs in the cluster. Default: no limit.</summary>
    /// <example>16</example>
    [Range(1, Limits.ConcurrencyMax)]
    public long? Concurrency { get; set => field = Note(value, RouteFields.Concurrency); }

    /// <summary>The highest number of requests per second in the cluster. Default: no limit.</summary>
    /// <example>100</example>
    [Range(1, Limits.RatePerSecondMax)]
    public long? RatePerS { get; set => field = Note(value, RouteFields.RatePerSecond); }

    /// <summary>True to send nothing for now. Default: false.</summary>
    public bool? Paused { get; set => field = Note(value, RouteFields.IsPaused); }

    /// <summary>The opening hours. No attempt begins outside them. Default: always open.</summary>
    public HoursSpecRequest? Hours { get; set => field = Note(value, RouteFields.Hours); }

    /// <summary>True to send jobs that have just become due before the backlog. Default: false.</summary>
    public bool? PreferNew { get; set => field = Note(value, RouteFields.PrefersNew); }

    /// <summary>The id of another route of the database. It gets a notification job for each job that becomes dead or
    /// unknown. Default: none.</summary>
    [Name]
    public string? OnDead { get; set => field = Note(value, RouteFields.OnDead); }

    /// <summary>True to store the first 1 KiB of each failed response with its attempt. Each key that may read the
    /// database can then see it. The reason that a worker gives is always stored. Default: false.</summary>
    public bool? KeepResponses { get; set => field = Note(value, RouteFields.KeepsResponses); }

    /// <summary>True to keep the meta and attempts of delivered jobs until their retention ends, so that they can be
    /// replayed. Default: false.</summary>
    public bool? KeepDelivered { get; set => field = Note(value, RouteFields.KeepsDelivered); }

    /// <summary>The HTTP method. Default: <c>POST</c>.</summary>
    [AllowedValues("POST", "PUT", "PATCH")]
    public string? Method { get; set => field = Note(value, RouteFields.Method); }

    /// <summary>Headers to add to each request. Their values are never shown again. An entry without <c>value</c> keeps
    /// the current value.</summary>
    [MaxLength(Limits.HeadersMax)]
    public List<RouteHeaderRequest?>? Headers { get; set => field = Note(value, RouteFields.Headers); }

    /// <summary>Certificates of the authorities that may issue the recipient's certificate. Default: the authorities
    /// that the nodes trust. In PEM format; an empty text removes it.</summary>
    [PasswordPropertyText]
    public Pem? Authorities { get; set => field = NotePem(value, RouteFields.Authorities); }

    /// <summary>A certificate to show to the recipient, and its private key. It is never shown again. In PEM format; an
    /// empty text removes it.</summary>
    [PasswordPropertyText]
    public Pem? ClientCertificate { get; set => field = NotePem(value, RouteFields.ClientCertificate); }

    /// <summary>The secrets that sign the requests: one, or two during a change. Each is <c>whsec_</c> and base64 of 24
    /// to 64 bytes. They are never shown again. <c>null</c> keeps the next current secret.</summary>
    [PasswordPropertyText, MaxLength(Limits.SecretsMax)]
    public List<string?>? Secrets { get; set => field = Note(value, RouteFields.Secrets); }

    /// <summary>The fields that the body has, including those that are null. PATCH changes only these.</summary>
    internal RouteFields Given { get; private set; }

    /// <summary>Converts the request, and returns why its form is invalid, or null.</summary>
    public ErrorReply? Check(string? pathId, out RouteSpec route)
    {
        route = new RouteSpec
        {
            Id = (Id ?? pathId)!,
            WebhookUrl = WebhookUrl!,
            Type = Type is null ? null : Type == "pull" ? RouteType.Pull : RouteType.Webhook,
            LeaseMs = (int?)LeaseMs,
            Mode = ModesAttribute.Parse(Mode),
            TimeoutMs = (int?)TimeoutMs,
            AttemptsMax = (int?)AttemptsMax,
            RetryForMs = RetryForMs,
            BackoffInitialMs = (int?)BackoffInitialMs,
            BackoffMaxMs = (int?)BackoffMaxMs,
            Concurrency = (int?)Concurrency,
            RatePerSecond = (int?)RatePerS,
            IsPaused = Paused,
            Hours = Hours?.ToHours(),
            PrefersNew = PreferNew,
            OnDead = OnDead,
            KeepsResponses = KeepResponses,
            KeepsDelivered = KeepDelivered,
            Method = Method,
            Headers = Headers?.Select(header => new RouteHeader(header?.Name ?? "", header?.Value)).ToImmutableArray(),
            Authorities = Authorities?.Text,
            ClientCertificate = ClientCertificate?.Text,
            Secrets = Secrets?.Select(secret => secret ?? "").ToImmutableArray(),
        };
        var isNew = pathId is null;
        return Refusals.CheckSameId(Id, pathId)
            ?? (Headers?.Contains(null) == true ? InvalidField.Because("headers", RouteHeaderRequest.Expected) : null)
            ?? Authorities?.Check("authorities", isNew, isList: true)
            ?? ClientCertificate?.Check("client_certificate", isNew, isList: false)
            ?? Refusals.CheckCount("secrets", Secrets?.Count, isNew ? 1 : 0, Limits.SecretsMax);
    }

    private T Note<T>(T value, RouteFields given)
    {
        Given |= given;
        return value;
    }

    private Pem? NotePem(Pem? value, RouteFields given) => value is { Text: null } ? value : Note(value, given);
}
