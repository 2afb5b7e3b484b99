using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The longest lanes of a database.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.lanes-reply")]
public sealed record LanesReply : Reply
{
    /// <summary>The lanes, with the longest first.</summary>
    [Id(0)]
    public ImmutableArray<LaneSummary> Lanes { get; init; } = [];
}
