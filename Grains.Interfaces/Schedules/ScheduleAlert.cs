namespace TimeMachine.Grains.Interfaces;

/// <summary>When and where a schedule reports that it has not succeeded in time. A run of failures has one alert.
/// </summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.schedule-alert")]
public sealed record ScheduleAlert
{
    /// <summary>The alert is sent if neither a time's job nor a later one is delivered within this many ms after the
    /// job was due: 1 second to 100 years. Time outside the hours of the schedule's route does not count.</summary>
    [Id(0)]
    public required long AfterMs { get; init; }

    /// <summary>The route that gets the alert. It must exist in the schedule's database.</summary>
    [Id(1)]
    public required string Route { get; init; }

    /// <summary>Whether the route also gets a job when the schedule is no longer overdue.</summary>
    [Id(2)]
    public bool OnRecovery { get; init; }
}
