namespace TimeMachine.Grains.Interfaces;

/// <summary>A page of a backup with which to fill losses.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.fill-spec")]
public sealed record FillSpec
{
    /// <summary>The page's <see cref="BackupReply.Data"/>. If it is empty, the reply describes the losses.</summary>
    [Id(0)]
    public ReadOnlyMemory<byte> Data { get; init; }

    /// <summary>When the backup began, in ms since 1970. It identifies the backup, which fills only later losses.
    /// </summary>
    [Id(1)]
    public long BegunAtMs { get; init; }

    /// <inheritdoc cref="RestoreSpec.Offset"/>
    [Id(2)]
    public long Offset { get; init; }

    /// <inheritdoc cref="RestoreSpec.IsOffsetVerified"/>
    [Id(3)]
    public bool IsOffsetVerified { get; init; }

    /// <inheritdoc cref="RestoreSpec.Database"/>
    [Id(4)]
    public string? Database { get; init; }

    /// <summary>Whether all pages were sent. The backup then fills the present losses no more. It excludes
    /// <see cref="Data"/>.</summary>
    [Id(5)]
    public bool IsComplete { get; init; }
}
