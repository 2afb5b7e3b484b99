using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The next times of a timing.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.preview-reply")]
public sealed record PreviewReply : Reply
{
    /// <summary>Fewer than requested if the timing ends.</summary>
    [Id(0)]
    public ImmutableArray<ScheduleTime> Times { get; init; } = [];

    /// <summary>The version of the time-zone data that the node used, such as 2026a.</summary>
    [Id(1)]
    public string TimeZoneData { get; init; } = "";

    /// <summary>The timing in plain English.</summary>
    [Id(2)]
    public string? Description { get; init; }

    /// <summary>Why the times may not be the intended ones, and what to do; otherwise null.</summary>
    [Id(3)]
    public string? Warning { get; init; }

    /// <summary>Whether the dialects differ on the expression, so that a schedule cannot be given it without one.
    /// </summary>
    [Id(4)]
    public bool IsAmbiguous { get; init; }
}
