namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates the size and the cursor of a page.</summary>
public static class PageRules
{
    /// <summary>The error for a cursor that did not come from a page of this list.</summary>
    public static ErrorReply BadCursor { get; } =
        InvalidField.Because("cursor", "must be one that a page of this list gave");

    /// <summary>Returns the error if a query is invalid; otherwise null.</summary>
    public static ErrorReply? Check(PageQuery? query) => query is null
        ? InvalidField.Because("query", "is required")
        : Check(query.Limit, query.Cursor)
            ?? CheckPrefix("id_prefix", query.IdPrefix)
            ?? CheckPrefix("skip_collection_prefix", query.SkipCollectionPrefix);

    internal static ErrorReply? Check(int limit, string? cursor) => limit is < 1 or > Limits.PageItemsMax
        ? InvalidField.NotWithin("limit", 1, Limits.PageItemsMax)
        : cursor is { Length: 0 or > Limits.CursorCharsMax } ? BadCursor : null;

    /// <summary>Unlike a name, a prefix may consist of dots.</summary>
    private static ErrorReply? CheckPrefix(string field, string? prefix) => prefix switch
    {
        null or "." or ".." => null,
        _ when prefix.EnumerateRunes().Count() is 0 or > Limits.ScheduleIdCodePointsMax =>
            InvalidField.Because(field, "must be 1 to 200 code points long", "200"),
        _ => NameRules.Check(field, prefix),
    };
}
