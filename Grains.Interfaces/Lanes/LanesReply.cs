using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The blocked and the longest lanes of a database.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.lanes-reply")]
public sealed record LanesReply : Reply
{
    /// <summary>The lanes in which due jobs wait, with the longest wait first; then the others by length.</summary>
    [Id(0)]
    public ImmutableArray<LaneSummary> Lanes { get; init; } = [];
}
