namespace TimeMachine.Api.Endpoints.Activities;

/// <summary>The changes of jobs since a cursor.</summary>
internal sealed class EventPageResponse(EventPage page)
{
    /// <summary>The changes. Each job's changes are in order.</summary>
    [MaxLength(Limits.PageItemsMax)]
    public IEnumerable<JobEventResponse> Events => page.Events.Select(static change => new JobEventResponse(change));

    /// <summary>True if changes were lost. The page is then empty, and its cursor skips all past changes.</summary>
    public bool Gap => page.IsGap;

    /// <summary>True if the next page should be read at once. Otherwise, wait for a moment.</summary>
    public bool More => page.HasMore;

    /// <summary>Send it as <c>cursor</c> to get the next page.</summary>
    public string Cursor => page.Cursor;
}
