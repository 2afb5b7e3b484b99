namespace TimeMachine.Testing;

/// <summary>One webhook that the test server has sent.</summary>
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

    /// <summary>The time of the test's clock when the request was sent.</summary>
    public required DateTimeOffset SentAt { get; init; }

    /// <summary>The body, as JSON text.</summary>
    public required string Meta { get; init; }

    /// <summary>The recipient's HTTP status; null if it threw an exception.</summary>
    public int? Status { get; init; }

    /// <summary>The recipient's exception, which counts as a broken connection; otherwise null.</summary>
    public Exception? Exception { get; init; }
}
