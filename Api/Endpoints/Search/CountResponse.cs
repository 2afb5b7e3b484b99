namespace TimeMachine.Api.Endpoints.Search;

/// <summary>The number of matching jobs.</summary>
/// <param name="Total" example="12">The number in all states together.</param>
/// <param name="States">The number in each state.</param>
/// <param name="Exact">False if the time for counting ran out. The numbers are then lower bounds.</param>
internal sealed record CountResponse(long Total, StateCountsResponse States, bool Exact);

/// <summary>The numbers of unfinished jobs that are due in consecutive steps of time.</summary>
/// <param name="From" example="1893456000000">The start of the first step, in milliseconds since 1970.</param>
/// <param name="StepMs" example="3600000">The width of a step, in milliseconds. The last one may be shorter.</param>
/// <param name="Counts">One number for each step.</param>
/// <param name="Exact">False if the time for counting ran out. The numbers are then lower bounds.</param>
internal sealed record HistogramResponse(long From, long StepMs, IEnumerable<long> Counts, bool Exact);

/// <summary>A collection or a route, with the number of its jobs.</summary>
/// <param name="Name" example="orders">The name of the collection, or the id of the route.</param>
/// <param name="Total" example="12">The number of jobs in all states together.</param>
/// <param name="States">The number in each state.</param>
internal sealed record GroupResponse(string Name, long Total, StateCountsResponse States);

/// <summary>A reason, with the number of its jobs.</summary>
/// <param name="Reason" example="status 404">Send it as the filter <c>reason</c> to select these jobs.</param>
/// <param name="Total" example="12">The number of dead and unknown jobs together.</param>
/// <param name="States">The number in each state.</param>
internal sealed record ReasonCountResponse(string Reason, long Total, StateCountsResponse States);

/// <summary>The numbers of dead and unknown jobs for each reason.</summary>
/// <param name="Reasons">The most frequent reason comes first.</param>
/// <param name="Other" example="0">The number of counted jobs that the list leaves out.</param>
/// <param name="Exact">False if the time for counting ran out, or there were more than 1,000 reasons. The numbers of
/// the reasons are then lower bounds.</param>
internal sealed record ReasonCountsResponse(
    [property: MaxLength(Limits.ReasonsMax)] IEnumerable<ReasonCountResponse> Reasons, long Other, bool Exact);

/// <summary>A page of collections or routes.</summary>
/// <param name="Groups">Ordered by name. A page that is not the last may be short or empty.</param>
/// <param name="Cursor">Send it as <c>cursor</c> to get the next page. <c>null</c> on the last page.</param>
internal sealed record GroupPageResponse(
    [property: MaxLength(Limits.PageItemsMax)] IEnumerable<GroupResponse> Groups,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? Cursor);
