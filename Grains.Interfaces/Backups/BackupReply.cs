using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>A page of a backup.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.backup-reply")]
public sealed record BackupReply : Reply
{
    /// <summary>The kind of records in the page: schedules, jobs, databases, keys or routes.</summary>
    [Id(0)]
    public string Kind { get; init; } = "";

    /// <summary>The number of records in the page.</summary>
    [Id(1)]
    public int Count { get; init; }

    /// <summary>The records, in the format of docs/formats/backup.md.</summary>
    [Id(2)]
    public ReadOnlyMemory<byte> Data { get; init; }

    /// <summary>The highest log offset of the vnode or of the routes; see <see cref="RestoreSpec.Offset"/>.</summary>
    [Id(3)]
    public long Offset { get; init; }

    /// <summary>When each unfinished job of the page is due, in ms since 1970.</summary>
    [Id(4)]
    public ImmutableArray<long> DueMs { get; init; } = [];

    /// <summary>The routes of the page that are not paused.</summary>
    [Id(6)]
    public ImmutableArray<RouteName> ActiveRoutes { get; init; } = [];

    /// <summary>When a repair or a recovery may have lost data, in ms since 1970. The last page of a vnode has those
    /// of the vnode, and the pages of routes, keys and databases have those of the system group.</summary>
    [Id(7)]
    public ImmutableArray<long> LossTimesMs { get => field.IsDefault ? [] : field; init; }

    /// <summary>The cursor of the next page; null on the last page.</summary>
    [Id(5)]
    public string? Cursor { get; init; }
}
