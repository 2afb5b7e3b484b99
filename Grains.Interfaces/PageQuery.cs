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
}
