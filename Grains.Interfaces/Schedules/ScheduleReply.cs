namespace TimeMachine.Grains.Interfaces;

/// <summary>The reply to a request for one schedule.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.schedule-reply")]
public sealed record ScheduleReply : Reply
{
    /// <summary>The schedule after the request; null after a delete.</summary>
    [Id(0)]
    public Schedule? Schedule { get; init; }

    /// <summary>Whether the request created the schedule.</summary>
    [Id(1)]
    public bool IsNew { get; init; }

    /// <summary>The version of the schedule.</summary>
    [Id(2)]
    public long Version { get; init; }

    /// <summary>The part of the schedule's warning that concerns its routes; null if there is none.</summary>
    [Id(3)]
    public string? RouteWarning { get; init; }
}
