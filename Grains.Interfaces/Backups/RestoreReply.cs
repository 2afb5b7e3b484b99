namespace TimeMachine.Grains.Interfaces;

/// <summary>The reply to the restore of one page.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.restore-reply")]
public sealed record RestoreReply : Reply
{
    /// <summary>The number of records that were written.</summary>
    [Id(0)]
    public int RestoredCount { get; init; }

    /// <summary>The number of records skipped because this cluster has them, or their retention is over.</summary>
    [Id(1)]
    public int SkippedCount { get; init; }

    /// <summary>The routes of the page that were paused in the backup; null for none.</summary>
    [Id(2)]
    public IReadOnlyList<RouteName>? PausedRoutes { get; init; }

    /// <summary>The number of jobs in doubt among the written ones.</summary>
    [Id(3)]
    public int InDoubtCount { get; init; }

    /// <inheritdoc cref="FillReply.Paused"/>
    [Id(4)]
    public IReadOnlyList<PausedRecord>? Paused { get; init; }

    /// <summary>The existing routes and schedules that have got the pause of the backup, because they were created
    /// again without it.</summary>
    [Id(5)]
    public IReadOnlyList<PausedRecord>? PausedAgain { get; init; }

    /// <summary>The other existing routes and schedules that differ from the backup. They stay as they are.</summary>
    [Id(6)]
    public IReadOnlyList<PausedRecord>? Different { get; init; }

    /// <summary>Without data: the log offset of the last change of the routes, databases and keys. It is 0 if there was
    /// none, or if it has created a key. It shows that a cluster without databases has been in use.</summary>
    [Id(7)]
    public long ChangedOffset { get; init; }

    /// <summary>In a cluster that is in use: the lanes that have got the limits of the backup.</summary>
    [Id(8)]
    public IReadOnlyList<PausedRecord>? RestoredLanes { get; init; }

    /// <summary>The existing lanes whose limits differ from the backup. They stay as they are.</summary>
    [Id(9)]
    public IReadOnlyList<PausedRecord>? DifferentLanes { get; init; }
}
