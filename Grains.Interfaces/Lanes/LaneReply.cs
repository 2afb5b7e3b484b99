namespace TimeMachine.Grains.Interfaces;

/// <summary>The reply about one lane.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.lane-reply")]
public sealed record LaneReply : Reply
{
    /// <summary>The lane; null if the request was refused.</summary>
    [Id(0)]
    public LaneSummary? Lane { get; init; }
}
