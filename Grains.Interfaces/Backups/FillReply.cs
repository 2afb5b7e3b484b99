namespace TimeMachine.Grains.Interfaces;

/// <summary>The reply to a <see cref="FillSpec"/>.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.fill-reply")]
public sealed record FillReply : Reply
{
    /// <summary>The number of jobs, schedules, routes or databases that were written.</summary>
    [Id(0)]
    public int FilledCount { get; init; }

    /// <summary>The number of jobs in doubt among them.</summary>
    [Id(1)]
    public int InDoubtCount { get; init; }

    /// <summary>The routes and schedules that were written paused, although they were active in the backup.
    /// </summary>
    [Id(2)]
    public IReadOnlyList<PausedRecord> Paused { get; init; } = [];

    /// <summary>Without data: the groups that have a loss, as they were before the request.</summary>
    [Id(3)]
    public IReadOnlyList<GroupLoss> Losses { get; init; } = [];

    /// <inheritdoc cref="RestoreReply.PausedAgain"/>
    [Id(4)]
    public IReadOnlyList<PausedRecord> PausedAgain { get; init; } = [];
}

/// <summary>A route, a schedule or a lane in the reply to a restore or a fill.</summary>
/// <param name="Database">Its database.</param>
/// <param name="Collection">The collection of a schedule or a lane; null for a route.</param>
/// <param name="Id">Its id.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.paused-record")]
public sealed record PausedRecord(
    [property: Id(0)] string Database, [property: Id(1)] string? Collection, [property: Id(2)] string Id);

/// <summary>What a backup can do for a group that has a loss.</summary>
/// <param name="VNode">The vnode; null for the system group.</param>
/// <param name="State"><c>open</c> if the backup can fill a loss, <c>filled</c> if it has done so, or <c>earlier</c> if
/// it began after all losses.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.group-loss")]
public sealed record GroupLoss([property: Id(0)] int? VNode, [property: Id(1)] string State);
