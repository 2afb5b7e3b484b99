namespace TimeMachine.Grains.Interfaces;

/// <summary>Which page of a list to read.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.page-query")]
public sealed record PageQuery
{
    /// <summary>The maximum number of entries in the page: 1 to 1,000.</summary>
    [Id(0)]
    public int Limit { get; init; } = 100;

    /// <summary>The cursor from the previous page; null for the first page.</summary>
    [Id(1)]
    public string? Cursor { get; init; }

    /// <summary>Only for schedules: the list has only the ids that begin with this text; null for all.</summary>
    [Id(2)]
    public string? IdPrefix { get; init; }

    /// <summary>Only for schedules: the list leaves out the collections that begin with this text; null for none.
    /// </summary>
    [Id(3)]
    public string? SkipCollectionPrefix { get; init; }

    /// <summary>Returns whether an entry passes both prefixes.</summary>
    public bool Includes(string collection, string id)
    {
        ArgumentNullException.ThrowIfNull(collection);
        ArgumentNullException.ThrowIfNull(id);
        return id.StartsWith(IdPrefix ?? "", StringComparison.Ordinal)
            && (SkipCollectionPrefix is null || !collection.StartsWith(SkipCollectionPrefix, StringComparison.Ordinal));
    }
}
