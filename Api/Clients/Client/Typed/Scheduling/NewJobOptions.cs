namespace TimeMachine.Client;

/// <summary>The settings of one job. Without <see cref="After"/> and <see cref="At"/>, it is due now.</summary>
public sealed record NewJobOptions
{
    /// <summary>Unique within the job's type. If null, the cluster chooses an id.</summary>
    public string? Id { get; init; }

    /// <summary>The time until the job is due, by the cluster's clock. A negative delay means now, but
    /// <see cref="Timeout.InfiniteTimeSpan"/> is refused.</summary>
    public TimeSpan? After { get; init; }

    /// <summary>When the job is due. Do not set it together with <see cref="After"/>.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>Tags beside those of the job's type. If both have a tag, this value is used.</summary>
    public IReadOnlyDictionary<string, string>? Tags { get; init; }

    /// <summary>The job's lane, such as <c>"customer-7"</c>; null for the lane of its type, or for none. The key
    /// becomes a part of the id: see <see cref="JobSchedulerLanes"/>.</summary>
    public JobLane? Lane { get; init; }

    /// <inheritdoc cref="JobSpec.Mode"/>
    public DeliveryMode? Mode { get; init; }

    /// <inheritdoc cref="JobSpec.ExpireAfter"/>
    public TimeSpan? ExpireAfter { get; init; }
}
