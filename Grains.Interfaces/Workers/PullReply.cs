using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The jobs that a worker now holds.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.pull-reply")]
public sealed record PullReply : Reply
{
    /// <summary>Empty if no job was due in time.</summary>
    [Id(0)]
    public ImmutableArray<LeasedJob> Jobs { get; init; } = [];
}
