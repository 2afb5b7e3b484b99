using System.Globalization;

namespace TimeMachine.Client;

public sealed partial class TimeMachineClient
{
    /// <summary>Returns the bulk operations of a database.</summary>
    public BulkClient Operations(string? database = null) => new(this, database ?? Database);

    /// <summary>Cancels the unfinished jobs that have a tag, by default in all collections, and waits until that is
    /// done. A running attempt may still reach its recipient. Schedules continue to create jobs: if one has the
    /// tag, the result has a <see cref="BulkProgress.Warning"/>.</summary>
    /// <returns>The operation. <see cref="BulkProgress.Skipped"/> counts the jobs that finished first. A few
    /// waiting jobs are cancelled directly: the operation is then not stored, and has no id. If the counts may
    /// lack such jobs, as after a lost response, the result has a warning.</returns>
    /// <exception cref="TimeMachineException">A request failed, or the operation ended before it was done.</exception>
    public Task<BulkProgress> CancelAllAsync(
        string tag,
        string value,
        string? collection = null,
        string? database = null,
        CancellationToken cancellationToken = default) =>
        Operations(database).RunAsync(
            new(BulkAction.Cancel, JobSearch.ByTag(tag, value) with { Collection = collection }), cancellationToken);

    /// <summary>Finds jobs. Unfinished jobs come first, in the order in which they are due. Finished jobs follow,
    /// newest first. Pages are read as the caller proceeds.</summary>
    public IAsyncEnumerable<Job> SearchAsync(
        JobSearch? filter = null, string? database = null, CancellationToken cancellationToken = default) =>
        this.ReadPagesAsync(
            PathOf("job", database) + filter?.ToQuery(),
            ClientJson.Default.JobPage,
            static page => (page.Jobs, page.Cursor),
            cancellationToken);

    /// <summary>Lists the schedules of all collections. Pages are read as the caller proceeds.</summary>
    public IAsyncEnumerable<Schedule> ListSchedulesAsync(
        string? database = null, CancellationToken cancellationToken = default) =>
        this.ReadPagesAsync(
            PathOf("schedule", database),
            ClientJson.Default.SchedulePage,
            static page => (page.Schedules, page.Cursor),
            cancellationToken);

    /// <summary>Lists the schedules of all collections that have missed the deadline of their alert.</summary>
    public IAsyncEnumerable<Schedule> ListOverdueSchedulesAsync(
        string? database = null, CancellationToken cancellationToken = default) =>
        this.ReadPagesAsync(
            PathOf("schedule", database) + "?overdue=true",
            ClientJson.Default.SchedulePage,
            static page => (page.Schedules, page.Cursor),
            cancellationToken);

    /// <summary>Lists 1 to 100 lanes in which jobs wait. Those with due jobs come first, with the longest wait first.
    /// The others follow by length.</summary>
    public async Task<IReadOnlyList<WaitingLane>> ListLanesAsync(
        int limit = 20, string? database = null, CancellationToken cancellationToken = default)
    {
        var target = $"{PathOf("count", database)}/lanes?limit={limit.ToString(CultureInfo.InvariantCulture)}";
        var list = await GetAsync(target, ClientJson.Default.WaitingLaneList, cancellationToken).ConfigureAwait(false);
        return list.Lanes;
    }

    /// <summary>Counts the coming jobs, including those of schedules, and estimates the delay on each route.</summary>
    public Task<JobForecast> GetForecastAsync(
        ForecastOptions? options = null, string? database = null, CancellationToken cancellationToken = default)
    {
        var query = RestPath.QueryOf(
            ("window_ms", DurationConverter.TextOf(options?.Window)),
            ("step_ms", DurationConverter.TextOf(options?.Step)),
            ("route", options?.Route));
        var target = $"{PathOf("count", database)}/forecast{query}";
        return GetAsync(target, ClientJson.Default.JobForecast, cancellationToken);
    }

    /// <summary>Counts the jobs that match a filter.</summary>
    public Task<JobCount> CountAsync(
        JobSearch? filter = null, string? database = null, CancellationToken cancellationToken = default) =>
        GetAsync(PathOf("count", database) + filter?.ToQuery(), ClientJson.Default.JobCount, cancellationToken);

    /// <summary>Counts the unfinished jobs that are due in each step from <see cref="JobSearch.DueFrom"/> to
    /// <see cref="JobSearch.DueTo"/>.</summary>
    public Task<DueCounts> CountDueAsync(
        JobSearch filter, TimeSpan step, string? database = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(filter);
        var query = filter.ToQuery(("step_ms", DurationConverter.TextOf(step)));
        return GetAsync($"{PathOf("count", database)}/due{query}", ClientJson.Default.DueCounts, cancellationToken);
    }

    /// <summary>Counts the dead and unknown jobs that match a filter by their reasons.</summary>
    public Task<ReasonCounts> CountByReasonAsync(
        JobSearch? filter = null, string? database = null, CancellationToken cancellationToken = default) => GetAsync(
        $"{PathOf("count", database)}/reasons{filter?.ToQuery()}", ClientJson.Default.ReasonCounts, cancellationToken);

    /// <summary>Counts the jobs of each collection that has some.</summary>
    public IAsyncEnumerable<GroupCount> CountByCollectionAsync(
        string? database = null, CancellationToken cancellationToken = default) =>
        CountGroupsAsync(PathOf("count", database) + "/collections", cancellationToken);

    /// <summary>Counts the jobs of each route that has some.</summary>
    public IAsyncEnumerable<GroupCount> CountByRouteAsync(
        string? database = null, CancellationToken cancellationToken = default) =>
        CountGroupsAsync(PathOf("count", database) + "/routes", cancellationToken);

    private IAsyncEnumerable<GroupCount> CountGroupsAsync(string path, CancellationToken token) =>
        this.ReadPagesAsync(path, ClientJson.Default.GroupCountPage, static page => (page.Groups, page.Cursor), token);
}
