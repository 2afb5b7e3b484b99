using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>Some lanes of a database.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.lanes-reply")]
public sealed record LanesReply : Reply
{
    /// <summary>The lanes, in the order that the method documents.</summary>
    [Id(0)]
    public ImmutableArray<LaneSummary> Lanes { get; init; } = [];

    /// <summary>The cursor of the next page; null on the last page, and for a list without pages.</summary>
    [Id(1)]
    public string? Cursor { get; init; }
}
