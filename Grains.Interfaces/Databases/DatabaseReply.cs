namespace TimeMachine.Grains.Interfaces;

/// <summary>The reply to a request for one database.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.database-reply")]
public sealed record DatabaseReply : Reply
{
    /// <summary>The database's name.</summary>
    [Id(0)]
    public string Name { get; init; } = "";

    /// <summary>The record's current version.</summary>
    [Id(1)]
    public long Version { get; init; }

    /// <summary>Whether the request created the record.</summary>
    [Id(2)]
    public bool IsNew { get; init; }

    /// <summary>The database; set only by a read.</summary>
    [Id(3)]
    public Database? Database { get; init; }

    /// <summary>Why a change that was made is probably a mistake; otherwise null.</summary>
    [Id(4)]
    public string? Warning { get; init; }
}
