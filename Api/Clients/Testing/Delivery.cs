namespace TimeMachine.Testing;

/// <summary>One attempt of a job: a webhook that the test server has sent, or a job that a worker has pulled.
/// </summary>
public sealed record Delivery
{
    /// <summary>The job's database.</summary>
    public required string Database { get; init; }

    /// <summary>The job's collection.</summary>
    public required string Collection { get; init; }

    /// <summary>The job's id.</summary>
    public required string JobId { get; init; }

    /// <summary>The id of the job's route.</summary>
    public required string Route { get; init; }

    /// <summary>The header <c>webhook-id</c>, which all attempts of a job's version share.</summary>
    public required string WebhookId { get; init; }

    /// <summary>The number of the attempt, from 1.</summary>
    public required int Attempt { get; init; }

    /// <summary>The job's trigger time.</summary>
    public required DateTimeOffset TriggerTime { get; init; }

    /// <summary>The time of the test's clock when the webhook was sent, or the job was pulled.</summary>
    public required DateTimeOffset SentAt { get; init; }

    /// <summary>The body, as JSON text.</summary>
    public required string Meta { get; init; }

    /// <summary>The recipient's HTTP status; null if it threw an exception, and for a worker.</summary>
    public int? Status { get; init; }

    /// <summary>The exception of a webhook's recipient, or of a connected worker's handler; otherwise null.</summary>
    public Exception? Exception { get; init; }

    /// <summary>The worker's report; null for a webhook, and until the worker has reported.</summary>
    public WorkerOutcome? Outcome { get; init; }

    /// <summary>The worker's description of a failure, or the reason of its result; otherwise null.</summary>
    public string? Error { get; init; }
}
