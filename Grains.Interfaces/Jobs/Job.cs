using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>A stored job and its current state.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.job")]
public sealed record Job
{
    /// <summary>The database's name.</summary>
    [Id(0)]
    public required string Database { get; init; }

    /// <summary>The collection's name.</summary>
    [Id(1)]
    public required string Collection { get; init; }

    /// <summary>The job's id, unique within its collection.</summary>
    [Id(2)]
    public required string Id { get; init; }

    /// <summary>The job's current state.</summary>
    [Id(3)]
    public JobStatus State { get; init; }

    /// <summary>The number of the command that wrote this version. It never decreases.</summary>
    [Id(4)]
    public long Version { get; init; }

    /// <summary>The trigger time, in ms since 1970.</summary>
    [Id(5)]
    public long TriggerTimeMs { get; init; }

    /// <summary>The creation time, in ms since 1970.</summary>
    [Id(6)]
    public long CreatedAtMs { get; init; }

    /// <summary>The id of its route.</summary>
    [Id(7)]
    public required string Route { get; init; }

    /// <summary>The delivery mode that the client requested.</summary>
    [Id(8)]
    public Delivery Mode { get; init; }

    /// <summary>The job expires if it is not sent within this many ms after its trigger time; null for never.</summary>
    [Id(9)]
    public long? ExpireAfterMs { get; init; }

    /// <summary>The body of the webhook; empty once the job is delivered, cancelled or expired.</summary>
    [Id(10)]
    public ReadOnlyMemory<byte> Meta { get; init; }

    /// <summary>The number of attempts, including one in progress.</summary>
    [Id(11)]
    public int AttemptCount { get; init; }

    /// <summary>The most recent attempts; set only for unfinished, dead and unknown jobs.</summary>
    [Id(12)]
    public ImmutableArray<Attempt> Attempts { get; init; } = [];

    /// <summary>The HTTP status of the last attempt; 0 if there was no response.</summary>
    [Id(13)]
    public int LastStatus { get; init; }

    /// <summary>How late the last attempt was sent, in ms; null if there was no attempt.</summary>
    [Id(14)]
    public long? LatenessMs { get; init; }

    /// <summary>Whether the job was deleted during an attempt.</summary>
    [Id(15)]
    public bool IsStopped { get; init; }

    /// <summary>When the next attempt is due, in ms since 1970; valid only for a waiting job.</summary>
    [Id(16)]
    public long DueMs { get; init; }

    /// <summary>If a waiting job is due outside the hours of its route: the opening at which it will be sent, in ms
    /// since 1970. Otherwise null.</summary>
    [Id(28)]
    public long? OpensAtMs { get; init; }

    /// <summary>For the job of a schedule: the time that it stands for, in ms since 1970. Otherwise null.</summary>
    [Id(17)]
    public long? NominalTimeMs { get; init; }

    /// <summary>The job's tags; null if it has none.</summary>
    [Id(18)]
    public IReadOnlyDictionary<string, string>? Tags { get; init; }

    /// <summary>When the job finished, in ms since 1970; null if it is unfinished.</summary>
    [Id(19)]
    public long? FinishedAtMs { get; init; }

    /// <summary>The <c>webhook-id</c> of all attempts of this version; null in lists and searches.</summary>
    [Id(20)]
    public string? WebhookId { get; init; }

    /// <summary>The JSON value that a worker has last reported for this version; null for none.</summary>
    [Id(21)]
    public string? Progress { get; init; }

    /// <summary>The worker that runs the job; null if there is none, or it has given no name.</summary>
    [Id(22)]
    public string? Worker { get; init; }

    /// <summary>Why a dead or unknown job has failed, as a short text that jobs with the same cause share. Null in
    /// other states. See <see cref="JobSelector.Reason"/>.</summary>
    [Id(23)]
    public string? Reason { get; init; }

    /// <summary>The job's lane, with the limits that this job has set; null for none.</summary>
    [Id(24)]
    public LaneSpec? Lane { get; init; }

    /// <summary>Whether the job waits for a slot in its lane. It may then be sent later than <see cref="DueMs"/>.
    /// </summary>
    [Id(25)]
    public bool WaitsInLane { get; init; }

    /// <summary>For a job that waits in its lane: the id of the job that has held its slot longest. Null in lists and
    /// searches.</summary>
    [Id(26)]
    public string? BlockedBy { get; init; }

    /// <summary>The debounced version that follows this one; null for none.</summary>
    [Id(27)]
    public JobSuccessor? Successor { get; init; }

    /// <summary>The last attempt of a finished job, without the texts of its error; null if there was none. A job
    /// keeps it even without <see cref="Attempts"/>.</summary>
    [Id(29)]
    public Attempt? LastAttempt { get; init; }

    /// <summary>When the attempt under way began, in ms since 1970. Null if there is none.
    /// </summary>
    [Id(30)]
    public long? StartedAtMs { get; init; }

    /// <summary>If the recipient has refused a job of its lane, and that delays this job: the end of the lane's wait,
    /// in ms since 1970. Null in lists and searches, and below feature level 7.</summary>
    [Id(31)]
    public long? LaneWaitsUntilMs { get; init; }
}
