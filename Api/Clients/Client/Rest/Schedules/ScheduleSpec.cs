namespace TimeMachine.Client;

/// <summary>A schedule to create or replace.</summary>
public record ScheduleSpec : Recurrence
{
    /// <summary>Creates a schedule without a timing.</summary>
    public ScheduleSpec()
    {
    }

    internal ScheduleSpec(Recurrence recurrence)
        : base(recurrence)
    {
    }

    /// <summary>1 to 200 characters without braces, unique in the collection.</summary>
    public required string Id { get; init; }

    /// <summary>The route of its jobs.</summary>
    public required string Route { get; init; }

    /// <summary>The body of each webhook: JSON text of at most 256 KiB.</summary>
    [JsonConverter(typeof(RawJsonConverter))]
    public required string Meta { get; init; }

    /// <summary>Null for the mode of the route.</summary>
    public DeliveryMode? Mode { get; init; }

    /// <summary>The lane of its jobs. Its key must be the schedule's id. Each job sets the lane's limits, unless they
    /// are fixed.</summary>
    public JobLane? Lane { get; init; }
}
