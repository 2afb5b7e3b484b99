namespace TimeMachine.Api.Endpoints;

/// <summary>The query parameters that all lists share.</summary>
internal static class Paging
{
    public const string Limit = "The number of entries per page. Default: 100.";
    public const string Cursor = "The `cursor` of the previous page.";

    public static PageQuery QueryOf(int? limit, string? cursor) =>
        limit is { } given ? new PageQuery { Limit = given, Cursor = cursor } : new PageQuery { Cursor = cursor };
}
