using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Catalog;

/// <summary>Where and how jobs are delivered. The API checks the fields against <see cref="RouteLimits"/>.</summary>
/// <remarks>Core cannot use the contract, so a test keeps these defaults equal to its <c>RouteDefaults</c>.</remarks>
public sealed record Route
{
    /// <summary>The default of <see cref="BackoffInitialMs"/>.</summary>
    public const int BackoffInitialMsDefault = 1_000;

    /// <summary>The <see cref="Created"/> of a route whose creation is lost. No job is older, and no command has this
    /// number.</summary>
    public static readonly CommandNumber CreatedBeforeAll = new(1);

    /// <summary>Like <see cref="CreatedBeforeAll"/>, for a route that <see cref="IsStandIn"/>.</summary>
    public static readonly CommandNumber CreatedAsStandIn = new(2);

    public required RouteKey Key { get; init; }

    /// <summary>The number of the command that last changed it; none before it was written.</summary>
    public CommandNumber Revision { get; init; }

    /// <summary>The number of the command that created the route; none before it was written. Jobs that were accepted
    /// earlier belong to a deleted route with the same name.</summary>
    public CommandNumber Created { get; init; }

    /// <summary>Empty for a pull route.</summary>
    public required string WebhookUrl { get; init; }

    /// <summary>The first lease of a job that a worker pulls, in ms; 0 for a webhook route.</summary>
    public int LeaseMs { get; init; }

    /// <summary>Whether workers pull the route's jobs. An edit never changes this.</summary>
    public bool IsPull => LeaseMs > 0;

    /// <summary>Whether a repair has made this route in place of a lost one, so that its jobs wait. Its settings mean
    /// nothing, and a put may give it any type.</summary>
    public bool IsStandIn => Created == CreatedAsStandIn;

    /// <summary>The mode of jobs that do not set one: at least once or at most once.</summary>
    public DeliveryMode Mode { get; init; } = DeliveryMode.AtLeastOnce;

    /// <summary>The time that an attempt may take, in ms: up to a minute. For a pull route: up to a day, or
    /// <see cref="RouteLimits.NoTimeoutMs"/>.</summary>
    public int TimeoutMs { get; init; } = 10_000;

    /// <summary>The number of refused or unanswered attempts after which a job is dead: 1 to 1,000. With the defaults,
    /// <see cref="RetryForMs"/> ends the retries first.</summary>
    public int AttemptsMax { get; init; } = 1_000;

    /// <summary>How long after its first attempt a job is still retried, in ms.</summary>
    public long RetryForMs { get; init; } = 3 * 86_400_000L;

    /// <summary>The backoff after the first failure, in ms. It doubles with each failure.</summary>
    public int BackoffInitialMs { get; init; } = BackoffInitialMsDefault;

    /// <summary>The longest backoff, in ms.</summary>
    public int BackoffMaxMs { get; init; } = 600_000;

    /// <summary>The maximum number of concurrent sends in the whole cluster; 0 for no limit.</summary>
    public int Concurrency { get; init; }

    /// <summary>The maximum number of sends in any second in the whole cluster; 0 for no limit.</summary>
    public int RatePerSecond { get; init; }

    /// <summary>Whether the route is paused: none of its jobs is claimed.</summary>
    public bool IsPaused { get; init; }

    /// <summary>Whether a restore, a fill or a repair has paused the route, and nobody has paused or resumed it since.
    /// </summary>
    public bool IsPausedByRestore { get; init; }

    /// <summary>Whether a client has asked for the pause.</summary>
    public bool IsPausedOnPurpose => IsPaused && !IsPausedByRestore;

    /// <summary>When attempts may begin; null for at any time.</summary>
    public WeeklyHours? Hours { get; init; }

    public bool HasHours => Hours is not null;

    /// <summary>Whether a delete is in progress: new jobs are refused, existing jobs are still sent.</summary>
    public bool IsDeleting { get; init; }

    /// <summary>Whether the delete in progress proceeds despite unfinished jobs.</summary>
    public bool IsDeleteForced { get; init; }

    /// <summary>Whether jobs that have just become due are sent before the backlog.</summary>
    public bool PrefersNew { get; init; }

    /// <summary>The route of the same database that is notified of dead and unknown jobs; empty for none.</summary>
    public RouteKey OnDead { get; init; }

    /// <summary>Whether a failed attempt keeps the start of the recipient's response.</summary>
    public bool KeepsResponses { get; init; }

    /// <summary>Whether delivered jobs keep their meta and attempts. Their database can also ask for that.</summary>
    public bool KeepsDelivered { get; init; }

    public string Method { get; init; } = "POST";

    /// <summary>Headers that are added to each request. Values are never shown again.</summary>
    public IReadOnlyList<RouteHeader> Headers { get; init; } = [];

    /// <summary>The certificate authorities that may issue the recipient's certificate, as PEM; empty for those that
    /// the machine trusts.</summary>
    public string Authorities { get; init; } = "";

    /// <summary>The client certificate and its private key, as PEM; empty for none. Never shown again.</summary>
    public string ClientCertificate { get; init; } = "";

    /// <summary>The live signing secrets, at most two. Never shown in text.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Secrets { get; init; } = [];

    /// <summary>Whether sending needs a permit from the system group.</summary>
    public bool IsLimited => Concurrency > 0 || RatePerSecond > 0;

    /// <summary>Compares all fields except the two revisions and the cause of a pause.</summary>
    public bool HasSameContent(Route other)
    {
        var mine = new ByteWriter();
        var others = new ByteWriter();
        RouteCodec.Write(mine, this with { Revision = default, Created = default, IsPausedByRestore = false });
        RouteCodec.Write(others, other with { Revision = default, Created = default, IsPausedByRestore = false });
        return mine.Written.SequenceEqual(others.Written);
    }

    /// <summary>Returns the name and revision only, so that no log ever shows an address or a secret.</summary>
    public override string ToString() => $"{Key} @{Revision}";
}
