using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The dead and unknown jobs that match a selector, counted by their reasons.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.reasons-reply")]
public sealed record ReasonsReply : Reply
{
    /// <summary>Up to <see cref="Limits.ReasonsMax"/> reasons, with the most frequent first.</summary>
    [Id(0)]
    public ImmutableArray<JobGroup> Reasons { get; init; } = [];

    /// <summary>The number of counted jobs that <see cref="Reasons"/> leaves out.</summary>
    [Id(1)]
    public long OtherCount { get; init; }

    /// <summary>False if the time for counting ran out, or there were more than 1,000 reasons. The numbers of the
    /// reasons are then lower bounds.</summary>
    [Id(2)]
    public bool IsExact { get; init; }
}
