namespace TimeMachine.Client;

/// <summary>A stored job.</summary>
public sealed record Job
{
    /// <summary>Unique in its collection.</summary>
    public required string Id { get; init; }

    /// <summary>The collection that it is in.</summary>
    public string? Collection { get; init; }

    /// <summary>The database that it is in.</summary>
    [JsonPropertyName("db")]
    public string? Database { get; init; }

    /// <summary>The <c>webhook-id</c> that recipients get for this version.</summary>
    public string? WebhookId { get; init; }

    /// <summary>The time for which a schedule created this job. It is null for other jobs.</summary>
    public DateTimeOffset? NominalTime { get; init; }

    /// <summary>The job's current state.</summary>
    public required JobState State { get; init; }

    /// <summary>Changes when the job is replaced or moved. See <see cref="ChangeOptions.IfVersion"/>.</summary>
    public required long Version { get; init; }

    /// <summary>When the job is or was due.</summary>
    public required DateTimeOffset TriggerTime { get; init; }

    /// <summary>The id of its route.</summary>
    public required string Route { get; init; }

    /// <summary>How often it may be sent; null for the mode of the route.</summary>
    public DeliveryMode? Mode { get; init; }

    /// <summary>It expires if it cannot be sent within this time after its trigger time; null for never.</summary>
    [JsonPropertyName("expire_after_ms")]
    public TimeSpan? ExpireAfter { get; init; }

    /// <summary>The JSON text of its data; null if it is cancelled, expired, or succeeded and not kept.</summary>
    [JsonConverter(typeof(RawJsonConverter))]
    public string? Meta { get; init; }

    /// <summary>Its tags; null if it has none.</summary>
    public IReadOnlyDictionary<string, string>? Tags { get; init; }

    /// <summary>When this version was stored.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>When it finished; null if it is unfinished.</summary>
    public DateTimeOffset? FinishedAt { get; init; }

    /// <summary>The number of attempts, including one in progress. Attempts without a connection do not count.
    /// </summary>
    public required int AttemptCount { get; init; }

    /// <summary>The last 16 attempts of an unfinished, dead, unknown or kept succeeded job; otherwise null.</summary>
    public IReadOnlyList<JobAttempt>? Attempts { get; init; }

    /// <summary>The last attempt of a finished job, without the texts of its error; null if there was none. A job
    /// keeps it even without <see cref="Attempts"/>.</summary>
    public JobAttempt? LastAttempt { get; init; }

    /// <summary>The recipient's last HTTP status. Only succeeded, cancelled and expired jobs have one.</summary>
    public int? LastStatus { get; init; }

    /// <summary>How late the last attempt was sent; null if that is not known.</summary>
    [JsonPropertyName("lateness_ms")]
    public TimeSpan? Lateness { get; init; }

    /// <summary>Whether it was cancelled during an attempt, which may have arrived.</summary>
    [JsonPropertyName("stopped")]
    public bool IsStopped { get; init; }

    /// <summary>When a waiting job is due next, or the opening of its route after that; otherwise null.</summary>
    public DateTimeOffset? NextAttemptAt { get; init; }

    /// <summary>Whether <see cref="NextAttemptAt"/> is an opening of its route.</summary>
    public bool WaitsForOpening { get; init; }

    /// <summary>Its lane; null if it has none.</summary>
    public JobLane? Lane { get; init; }

    /// <summary>Whether it waits for a slot in its lane. It may then be sent after <see cref="NextAttemptAt"/>.
    /// </summary>
    public bool WaitsInLane { get; init; }

    /// <summary>If it waits in its lane, the id of the job in front. It is null in lists and searches.</summary>
    public string? BlockedBy { get; init; }

    /// <summary>If the recipient has refused a job of its lane, and that delays this job: the end of the lane's wait.
    /// It is null in lists and searches.</summary>
    public DateTimeOffset? LaneWaitsUntil { get; init; }

    /// <summary>The debounced version that follows this one; null if there is none.</summary>
    public NextVersion? Successor { get; init; }

    /// <summary>The last progress that a worker has stored, as JSON; null if there is none.</summary>
    [JsonConverter(typeof(RawJsonConverter))]
    public string? Progress { get; init; }

    /// <summary>When the attempt under way began. Null if there is none.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>The name of the worker that is running it; otherwise null.</summary>
    public string? Worker { get; init; }

    /// <summary>For a dead or unknown job, the text by which jobs with the same failure are grouped; otherwise null.
    /// It is <c>in_doubt</c> if the job may have succeeded or been cancelled in a state that was lost.</summary>
    public string? Reason { get; init; }
}

/// <summary>A debounced version that replaces its job when the job is finished, or when this version is due.
/// </summary>
/// <param name="Version">While it exists, <see cref="ChangeOptions.IfVersion"/> must name this version.</param>
/// <param name="TriggerTime">When it is due.</param>
public sealed record NextVersion(long Version, DateTimeOffset TriggerTime);

/// <summary>One attempt to deliver a job.</summary>
/// <param name="Number">Counts from 1.</param>
/// <param name="At">When it began.</param>
/// <param name="Duration">How long it took.</param>
/// <param name="Status">The recipient's HTTP status; null if there was no response.</param>
/// <param name="Error">Why it failed, such as <c>timeout</c>; null if it did not.</param>
public sealed record JobAttempt(
    [property: JsonPropertyName("n")] int Number,
    DateTimeOffset At,
    [property: JsonPropertyName("ms")] TimeSpan Duration,
    int? Status = null,
    string? Error = null)
{
    /// <summary>The worker's description of the failure, or the start of the recipient's response if the route has
    /// <see cref="RouteSpec.KeepResponses"/>; otherwise null.</summary>
    public string? Message { get; init; }

    /// <summary>The id of the attempt's W3C trace; null if it has none.</summary>
    public string? TraceId { get; init; }

    /// <summary>The name of the worker that made it; null if that is not known.</summary>
    public string? Worker { get; init; }

    /// <summary>The type of the error that the worker's handler threw; otherwise null.</summary>
    public string? ErrorType { get; init; }

    /// <summary>The first frames of that error, innermost first. Only a job's newest attempt keeps them.</summary>
    public string? ErrorStack { get; init; }
}

/// <summary>A stored job with its deserialized data.</summary>
/// <param name="Data">The data; the type's default if the job no longer has one.</param>
/// <param name="Details">Its id, state and attempts.</param>
public sealed record Job<T>(T? Data, Job Details);

/// <summary>The job after a successful change.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Version">Its version.</param>
/// <param name="State">Its state.</param>
/// <param name="TriggerTime">When it is due.</param>
/// <param name="IsCreated">False if the job existed before.</param>
public sealed record JobChange(
    string Id,
    long Version,
    JobState State,
    DateTimeOffset TriggerTime,
    [property: JsonPropertyName("created")] bool IsCreated)
{
    /// <summary>A likely mistake that did not prevent the change; null for none. The client also logs it.</summary>
    public string? Warning { get; init; }

    /// <summary>The number of requests of the replaced version that may have arrived.</summary>
    public int EarlierAttempts { get; init; }

    /// <summary>The new version, if it waits behind an earlier one that may still be sent; null if it has replaced the
    /// job.</summary>
    public NextVersion? Successor { get; init; }
}

/// <summary>Selects jobs of a list. A property that is null does not restrict it.</summary>
public sealed record JobFilter
{
    /// <summary>Only jobs in this state.</summary>
    public JobState? State { get; init; }

    /// <summary>Only jobs of the route with this id.</summary>
    public string? Route { get; init; }

    /// <summary>Only jobs with this trigger time or a later one.</summary>
    public DateTimeOffset? From { get; init; }

    /// <summary>Only jobs with an earlier trigger time.</summary>
    public DateTimeOffset? To { get; init; }
}

internal sealed record JobPage(IReadOnlyList<Job> Jobs, string? Cursor);
