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

    /// <summary>The highest <see cref="BackupReply.Offset"/> of all pages of the backup.</summary>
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
}
