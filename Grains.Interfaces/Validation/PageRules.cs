namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates the size and the cursor of a page.</summary>
public static class PageRules
{
    /// <summary>The error for a cursor that did not come from a page of this list.</summary>
    public static ErrorReply BadCursor { get; } =
        InvalidField.Because("cursor", "must be one that a page of this list gave");

    /// <summary>Returns the error if a query is invalid; otherwise null.</summary>
    public static ErrorReply? Check(PageQuery? query) =>
        query is null ? InvalidField.Because("query", "is required") : Check(query.Limit, query.Cursor);

    internal static ErrorReply? Check(int limit, string? cursor) => limit is < 1 or > Limits.PageItemsMax
        ? InvalidField.NotWithin("limit", 1, Limits.PageItemsMax)
        : cursor is { Length: 0 or > Limits.CursorCharsMax } ? BadCursor : null;
}
