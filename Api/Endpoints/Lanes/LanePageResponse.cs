namespace TimeMachine.Api.Endpoints.Lanes;

/// <summary>A page of lanes.</summary>
/// <param name="Lanes">A page that is not the last may be short or empty.</param>
/// <param name="Cursor">Send it as <c>cursor</c> to get the next page. <c>null</c> on the last page.</param>
internal sealed record LanePageResponse(
    [property: MaxLength(Limits.PageItemsMax)] IEnumerable<LaneSummaryResponse> Lanes,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? Cursor);
