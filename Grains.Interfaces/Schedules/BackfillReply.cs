namespace TimeMachine.Grains.Interfaces;

/// <summary>The result of a backfill.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.backfill-reply")]
public sealed record BackfillReply : Reply
{
    /// <summary>The number of jobs that were created.</summary>
    [Id(0)]
    public int CreatedCount { get; init; }

    /// <summary>The number of times that had already had their jobs.</summary>
    [Id(1)]
    public int FilledCount { get; init; }

    /// <summary>Why the created jobs are not sent now; otherwise null.</summary>
    [Id(2)]
    public string? Warning { get; init; }
}
