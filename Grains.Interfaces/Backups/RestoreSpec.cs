namespace TimeMachine.Grains.Interfaces;

/// <summary>A page of a backup to restore.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.restore")]
public sealed record RestoreSpec
{
    /// <summary>The page's <see cref="BackupReply.Data"/>. If it is empty, no job is written, but from now on all
    /// versions are higher than those of the backup.</summary>
    [Id(0)]
    public ReadOnlyMemory<byte> Data { get; init; }

    /// <summary>The highest <see cref="BackupReply.Offset"/> of all pages of the backup: 0 to
    /// <see cref="Validation.RestoreRules.OffsetMax"/>.</summary>
    [Id(1)]
    public long Offset { get; init; }

    /// <summary>Jobs that were due before this time expire, in ms since 1970; null to send all overdue jobs.</summary>
    [Id(2)]
    public long? ExpireBeforeMs { get; init; }

    /// <summary>Whether to restore jobs that were cancelled in this cluster after the backup.</summary>
    [Id(3)]
    public bool RestoresCancelled { get; init; }

    /// <summary>The only database to restore; null for all databases in the page.</summary>
    [Id(4)]
    public string? Database { get; init; }

    /// <summary>The latest expiry time of restored API keys, in ms since 1970; null for no limit. A key must not create
    /// a key that outlives it.</summary>
    [Id(5)]
    public long? KeysExpireAtMs { get; init; }

    /// <summary>Whether <see cref="Offset"/> comes from pages whose checksum was verified. It may then be up to
    /// <see cref="Validation.RestoreRules.VerifiedOffsetMax"/>.</summary>
    [Id(6)]
    public bool IsOffsetVerified { get; init; }

    /// <summary>Routes that have sent nothing since the backup began. Their overdue jobs do not count as attempted. If
    /// such a route has sent an at-most-once job, the job is sent twice. At most 1,000; null for none.</summary>
    [Id(7)]
    public IReadOnlyList<RouteName>? StayedPaused { get; init; }

    /// <summary>Whether the limits of databases apply, as in a cluster that is in use. Otherwise, even the backup of a
    /// full database is restored.</summary>
    [Id(8)]
    public bool ChecksLimits { get; init; }

    /// <summary>Whether the cluster was empty when the restore began. Otherwise it may have ended the records that it
    /// lacks, so jobs come back in doubt, and schedules paused.</summary>
    [Id(9)]
    public bool IsNewCluster { get; init; }

    /// <summary>Whether the old nodes have neither run nor changed anything since the backup began. Jobs and schedules
    /// then come back as they were, and the times since the backup count as missed.</summary>
    [Id(10)]
    public bool HasStayedStopped { get; init; }

    /// <summary>Whether the routes of the backup replace existing ones, with their addresses and secrets.</summary>
    [Id(11)]
    public bool ReplacesRoutes { get; init; }
}
