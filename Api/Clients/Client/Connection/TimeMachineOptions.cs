using System.Globalization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <summary>The settings of a <see cref="TimeMachineClient"/>.</summary>
public sealed class TimeMachineOptions
{
    /// <summary>The usual section of the configuration.</summary>
    internal const string Section = "TimeMachine";

    /// <summary>The limit of <see cref="HandlersMax"/>, and of the slots of one worker.</summary>
    internal const int SlotsMax = 10_000;

    private static readonly TimeSpan DurationMax = TimeSpan.FromDays(1);

    /// <summary>The REST addresses of the nodes, or of a load balancer: at least one. They may contain a path.
    /// </summary>
    public IList<string> Urls { get; } = [];

    /// <summary>The API key, or the content of a key file such as <c>data/key</c>; null for none.</summary>
    public string? ApiKey { get; set; }

    /// <summary>Returns an access token of the cluster's issuer. It is used only without an <see cref="ApiKey"/>.
    /// </summary>
    /// <remarks>The client keeps the token. It calls the provider again when half of the token's time is over, or when
    /// a node refuses it. A call is canceled after 30 s. Its failure is a transient error.</remarks>
    public Func<CancellationToken, Task<string>>? TokenProvider { get; set; }

    /// <summary>The database of the application's jobs and routes.</summary>
    public string Database { get; set; } = "default";

    /// <summary>The secrets with which the application verifies webhooks, each <c>whsec_</c> and base64. List two while
    /// you replace one.</summary>
    public IList<string> WebhookSecrets { get; } = [];

    /// <summary>Whether the endpoint for webhooks logs a handler's exception, and responds with its message. Otherwise
    /// the exception goes to the application's middleware. By default, this is true if the application declares a
    /// route for webhooks.</summary>
    public bool? ReportExceptions { get; set; }

    /// <summary>Whether this instance of an application runs its workers, and declares its routes and schedules. Set it
    /// to false for an instance that only schedules jobs. Default: true.</summary>
    public bool RunsJobs { get; set; } = true;

    /// <summary>The name under which the database remembers what this application declares: up to 200 characters,
    /// without braces. Give each program or role in a database its own. Default: the host's application name.</summary>
    public string? Application { get; set; }

    /// <summary>How long a failing request is repeated: 0 to 1 day, 30 s by default. With 0 it is sent once.
    /// Otherwise each address is tried at least once, even if that takes longer.</summary>
    /// <remarks>A change that may already have taken effect is repeated for at most 45 s, because the cluster
    /// remembers its idempotency key for a minute.</remarks>
    public TimeSpan RetryFor { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>How long to wait for one node before trying the next: 1 ms to 1 day, 10 s by default. Slow operations,
    /// such as batches, get more time.</summary>
    public TimeSpan TryTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>The most handlers that all workers of this instance run at once: 1 to 10,000. By default, only the
    /// slots of each worker limit them.</summary>
    public int? HandlersMax { get; set; }

    /// <summary>Whether concurrent changes of jobs, and puts, reads and deletes of schedules, share requests and go
    /// straight to their leaders. By default, this is true unless there is a <see cref="Handler"/>, which may need to
    /// see each call in its caller's context.</summary>
    public bool? Gather { get; set; }

    /// <summary>The proxy for all requests, such as <c>http://user:password@proxy:3128</c>. By default, the client uses
    /// the proxy of the system, as in <c>HTTPS_PROXY</c>, but never for a loopback address.</summary>
    public string? Proxy { get; set; }

    /// <summary>Replaces the HTTP handler, for example to trust a private certificate authority. It chooses its own
    /// proxy, and must not repeat requests. The client does not dispose of it.</summary>
    public HttpMessageHandler? Handler { get; set; }

    /// <summary>Gets each distinct warning about a likely mistake once. After <c>AddTimeMachine</c>, the default is the
    /// application's log.</summary>
    public ILogger? Logger { get; set; }

    /// <summary>The clock for timeouts and for the pauses between tries. It has no effect on trigger times.</summary>
    public TimeProvider RetryClock { get; set; } = TimeProvider.System;

    /// <summary>The clock for gathering. Calls must not wait for a <see cref="RetryClock"/> that stands still.
    /// </summary>
    internal TimeProvider GatherClock { get; set; } = TimeProvider.System;

    /// <summary>Holds the calls while a local node starts.</summary>
    internal StartGate? Gate { get; set; }

    /// <summary>The key without the name and the scheme of its header; null for none.</summary>
    internal string? BearerToken => string.IsNullOrWhiteSpace(ApiKey) ? null : ApiKey.Trim().Split(' ')[^1];

    /// <summary>Set under a tool, and in a test host that has not chosen its cluster.</summary>
    internal RefusedCalls? Refused { get; set; }

    /// <summary>In a test host, the addresses that the application's own code has added.</summary>
    internal List<string> UrlsOfApplication { get; } = [];

    /// <summary>Removes the addresses of a cluster, and all that serves to reach it.</summary>
    internal void ForgetCluster()
    {
        Urls.Clear();
        ApiKey = null;
        TokenProvider = null;
        Proxy = null;
    }

    /// <summary>Reads the settings that a section contains. A list may be one text, separated by commas.</summary>
    /// <exception cref="FormatException">A duration, a number or a boolean is malformed.</exception>
    internal void Read(IConfiguration section)
    {
        AddAll(Urls, section.GetSection(nameof(Urls)));
        AddAll(WebhookSecrets, section.GetSection(nameof(WebhookSecrets)));
        ApiKey = section[nameof(ApiKey)] ?? ApiKey;
        Database = section[nameof(Database)] ?? Database;
        Proxy = section[nameof(Proxy)] ?? Proxy;
        ReportExceptions = FlagOf(section.GetSection(nameof(ReportExceptions))) ?? ReportExceptions;
        Gather = FlagOf(section.GetSection(nameof(Gather))) ?? Gather;
        RetryFor = DurationOf(section.GetSection(nameof(RetryFor))) ?? RetryFor;
        TryTimeout = DurationOf(section.GetSection(nameof(TryTimeout))) ?? TryTimeout;
        ReadOfInstance(section);
    }

    /// <summary>Reads the settings in which the instances of one program differ.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    internal void ReadOfInstance(IConfiguration section)
    {
        Application = section[nameof(Application)] ?? Application;
        RunsJobs = FlagOf(section.GetSection(nameof(RunsJobs))) ?? RunsJobs;
        HandlersMax = NumberOf(section.GetSection(nameof(HandlersMax))) ?? HandlersMax;
    }

    /// <summary>Describes the first invalid setting; null if all are valid.</summary>
    internal string? FindProblem()
    {
        if (Urls.Count == 0)
        {
            return "Urls is empty. Add the address of a node, such as http://localhost:8001, or call UseLocalNode of "
                + "the package TimeMachine.Local.";
        }

        if (Urls.FirstOrDefault(static url => !IsAddress(url)) is { } wrong)
        {
            // The part before an @ may be a password.
            return $"'{wrong.Split('@')[^1]}' is not the address of a node. Write it like http://localhost:8001, "
                + "without a user or a password.";
        }

        if (BearerToken?.Any(static character => character is <= ' ' or > '~') == true)
        {
            return "The API key may contain only printable ASCII characters.";
        }

        if (!string.IsNullOrEmpty(Proxy) && (Handler is not null || !ProxyChoice.IsAddress(Proxy)))
        {
            return "Proxy must be an address like http://proxy:3128, and cannot be combined with a Handler.";
        }

        if (!RestPath.IsName(Database))
        {
            return $"'{Database}' is not the name of a database.";
        }

        if (HandlersMax is < 1 or > SlotsMax)
        {
            return "HandlersMax must be 1 to 10,000. To run no handlers, set RunsJobs to false.";
        }

        var areInRange = RetryFor >= TimeSpan.Zero && RetryFor <= DurationMax
            && TryTimeout >= TimeSpan.FromMilliseconds(1) && TryTimeout <= DurationMax;
        return areInRange ? null : "RetryFor must be 0 to 1 day, and TryTimeout 1 ms to 1 day.";
    }

    private static bool IsAddress(string url) => Uri.TryCreate(url, UriKind.Absolute, out var parsed)
        && parsed is { Scheme: "http" or "https", Query: "", Fragment: "", UserInfo: "" };

    private static void AddAll(IList<string> list, IConfigurationSection section)
    {
        const StringSplitOptions Trimmed = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        var texts = section.GetChildren().Select(static item => item.Value).Prepend(section.Value);
        foreach (var item in texts.SelectMany(static text => text?.Split(',', Trimmed) ?? []))
        {
            list.Add(item);
        }
    }

    private static bool? FlagOf(IConfigurationSection setting) => setting.Value switch
    {
        null => null,
        var text when bool.TryParse(text, out var flag) => flag,
        var text => throw new FormatException($"{setting.Path} is '{text}'. Write true or false."),
    };

    private static int? NumberOf(IConfigurationSection setting) => setting.Value switch
    {
        null => null,
        var text when int.TryParse(text, CultureInfo.InvariantCulture, out var number) => number,
        var text => throw new FormatException($"{setting.Path} is '{text}'. Write a whole number."),
    };

    // The exact form is required because TimeSpan.Parse reads "30" as 30 days.
    private static TimeSpan? DurationOf(IConfigurationSection setting) => setting.Value switch
    {
        null => null,
        var text when text.Contains(':') && TimeSpan.TryParseExact(text, "c", null, out var duration) => duration,
        var text => throw new FormatException($"{setting.Path} is '{text}'. Write a duration like 00:00:30."),
    };
}
