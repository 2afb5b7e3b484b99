namespace TimeMachine.Core.Routing;

/// <summary>Limits of a <see cref="Router"/>.</summary>
public sealed record RouterOptions
{
    /// <summary>How long a try waits for its response, in ms. A later response still counts.</summary>
    public int TryMs { get; init; } = 700;

    /// <summary>The maximum number of tries of one request.</summary>
    public int AttemptsMax { get; init; } = 48;

    /// <summary>The time limit of one request with all of its tries, in ms.</summary>
    public int TotalMs { get; init; } = 5_000;

    /// <summary>The first wait after a refusal, before jitter, in ms. It doubles with each refusal.</summary>
    public int BackoffMinMs { get; init; } = 5;

    /// <summary>The longest wait after a refusal, in ms.</summary>
    public int BackoffMaxMs { get; init; } = 200;

    /// <summary>The maximum number of requests in flight; more are refused with Overloaded.</summary>
    public int RequestsMax { get; init; } = 100_000;
}
