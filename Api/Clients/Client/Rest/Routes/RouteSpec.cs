using System.Text;
using System.Text.Json.Nodes;

namespace TimeMachine.Client;

/// <summary>A route to create or replace. A property that is null gets the cluster's default, except where its summary
/// says otherwise.</summary>
public sealed record RouteSpec
{
    /// <summary>The recipient's address: http or https, at most 2,048 bytes. Empty for a pull route.</summary>
    public required string WebhookUrl { get; init; }

    /// <summary>A route whose jobs workers pull. Set further properties by <c>with</c>.</summary>
    public static RouteSpec ForWorkers { get; } = new() { WebhookUrl = "", Type = "pull" };

    /// <summary>An empty patch. Use <c>with</c> to set the properties that you want to change.</summary>
    public static RouteSpec Unchanged { get; } = new() { WebhookUrl = "" };

    /// <summary><c>pull</c>, or null for a route that sends webhooks. It cannot be changed.</summary>
    public string? Type { get; init; }

    /// <summary>For a pull route, the first lease of a job: 1 s to 1 h.</summary>
    [JsonPropertyName("lease_ms")]
    public TimeSpan? Lease { get; init; }

    /// <summary>One or two signing secrets, each <c>whsec_</c> and base64. Null keeps the stored ones.</summary>
    public IReadOnlyList<string>? Secrets { get; init; }

    /// <summary>At most 32 headers for each request. Null keeps the stored ones.</summary>
    public IReadOnlyList<RouteHeader>? Headers { get; init; }

    /// <summary>The certificates (PEM) of the authorities that may issue the recipient's certificate. Null keeps the
    /// stored ones, and an empty text removes them.</summary>
    public string? Authorities { get; init; }

    /// <summary>A certificate to show to the recipient, and its private key (PEM). Null keeps the stored one, and an
    /// empty text removes it.</summary>
    public string? ClientCertificate { get; init; }

    /// <summary>The mode of jobs that do not set one.</summary>
    public DeliveryMode? Mode { get; init; }

    /// <summary>How long an attempt may take: 1 ms to 60 s. For a pull route: up to a day, or
    /// <see cref="System.Threading.Timeout.InfiniteTimeSpan"/> for no limit.</summary>
    [JsonPropertyName("timeout_ms")]
    public TimeSpan? Timeout { get; init; }

    /// <summary>A job is dead after this number of failures: 1 to 1,000.</summary>
    public int? AttemptsMax { get; init; }

    /// <summary>How long a failing job is tried: 1 ms to 30 days.</summary>
    [JsonPropertyName("retry_for_ms")]
    public TimeSpan? RetryFor { get; init; }

    /// <summary>The longest pause after a job's first failure: 1 ms to 1 day. It doubles after each failure.</summary>
    [JsonPropertyName("backoff_initial_ms")]
    public TimeSpan? BackoffInitial { get; init; }

    /// <summary>The longest pause between attempts: 1 ms to 1 day.</summary>
    [JsonPropertyName("backoff_max_ms")]
    public TimeSpan? BackoffMax { get; init; }

    /// <summary>The most open requests in the whole cluster, or for a pull route the most running jobs of all its
    /// workers: 1 to 65,535.</summary>
    public int? Concurrency { get; init; }

    /// <summary>The most requests in any second in the whole cluster: 1 to 100,000.</summary>
    [JsonPropertyName("rate_per_s")]
    public int? RatePerSecond { get; init; }

    /// <summary>The id of another route, which gets a notification for each job that becomes dead or unknown.</summary>
    public string? OnDead { get; init; }

    /// <summary>Whether the jobs wait. Null keeps the stored value.</summary>
    [JsonPropertyName("paused")]
    public bool? IsPaused { get; init; }

    /// <summary>The opening hours. No attempt begins outside them. Default: always open.</summary>
    public OpenHours? Hours { get; init; }

    /// <summary>The HTTP method of the webhooks: <c>POST</c>, <c>PUT</c> or <c>PATCH</c>.</summary>
    public string? Method { get; init; }

    /// <summary>Whether jobs that have just become due are sent before those that have waited.</summary>
    public bool? PreferNew { get; init; }

    /// <summary>Whether a failed attempt keeps the first 1,024 bytes of the recipient's response.</summary>
    public bool? KeepResponses { get; init; }

    /// <summary>Whether a succeeded job keeps its data and its attempts, so that it can be replayed.</summary>
    public bool? KeepDelivered { get; init; }

    /// <summary>Returns a copy with the <see cref="AttemptsMax"/>, the backoff and the <see cref="RetryFor"/> of a
    /// plan, such as <c>new(10, over: TimeSpan.FromHours(4))</c>.</summary>
    public RouteSpec WithRetries(RetryPlan retries)
    {
        ArgumentNullException.ThrowIfNull(retries);
        return retries.ApplyTo(this);
    }

    /// <summary>Returns the properties, but not the private key of <see cref="ClientCertificate"/>.</summary>
    public override string ToString()
    {
        var shown = string.IsNullOrEmpty(ClientCertificate) ? this : this with { ClientCertificate = "(hidden)" };
        var members = new StringBuilder();
        shown.PrintMembers(members);
        return $"{nameof(RouteSpec)} {{ {members} }}";
    }

    internal JsonObject ToJson() => JsonSerializer.SerializeToNode(
        this with { Secrets = Secrets?.Select(static secret => SigningSecrets.Normalize(secret) ?? secret).ToList() },
        ClientJson.Default.RouteSpec)!.AsObject();
}

/// <summary>A header that a route adds to each request.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Value">Its value; null keeps the stored one.</param>
public sealed record RouteHeader(string Name, string? Value)
{
    /// <summary>A response has only the name of a header.</summary>
    [JsonConstructor]
    internal RouteHeader(string name)
        : this(name, null)
    {
    }
}

/// <summary>The route after a successful change.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Version">Its version.</param>
/// <param name="Warning">A problem that did not prevent the change, such as an unknown host name; or null.</param>
public sealed record RouteChange(string Id, long Version, string? Warning = null);
