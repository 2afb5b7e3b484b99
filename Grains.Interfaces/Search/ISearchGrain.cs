namespace TimeMachine.Grains.Interfaces;

/// <summary>Finds and counts the jobs of one database; see <see cref="JobsExtensions.Search"/>. Each result includes
/// every change that was acknowledged before the call.</summary>
[Alias("timemachine.search")]
public interface ISearchGrain : IGrainWithStringKey
{
    /// <summary>Reads a page of matching jobs: unfinished ones by due time, then finished ones with the newest first.
    /// </summary>
    [ResponseTimeout("00:00:30")]
    [Alias("find")]
    public Task<JobPage> FindAsync(JobSelector selector, PageQuery query);

    /// <summary>Counts matching jobs by state. This needs no search if the selector has only a collection, a route and
    /// states. Otherwise counting ends after five seconds.</summary>
    [ResponseTimeout("00:00:30")]
    [Alias("count")]
    public Task<CountReply> CountAsync(JobSelector selector);

    /// <summary>Counts matching unfinished jobs by due time. This needs no search if the selector has only a due
    /// window, and its ends and the step are whole hours. Otherwise counting ends after five seconds.</summary>
    /// <param name="selector">It must have both ends of a due window.</param>
    /// <param name="stepMs">The width of a step, in ms. The window may have at most 1,440 steps.</param>
    [ResponseTimeout("00:00:30")]
    [Alias("histogram")]
    public Task<HistogramReply> CountDueAsync(JobSelector selector, long stepMs);

    /// <summary>Counts matching dead and unknown jobs by <see cref="Job.Reason"/>, for up to five seconds.</summary>
    [ResponseTimeout("00:00:30")]
    [Alias("reasons")]
    public Task<ReasonsReply> CountByReasonAsync(JobSelector selector);

    /// <summary>Lists up to 100 lanes: first the blocked ones, then the longest.</summary>
    [ResponseTimeout("00:00:30")]
    [Alias("lanes")]
    public Task<LanesReply> ListLanesAsync(int limit);

    /// <summary>Reads a page of all lanes that have waiting jobs or fixed limits, in an order that does not change.
    /// </summary>
    [ResponseTimeout("00:00:30")]
    [Alias("all-lanes")]
    public Task<LanesReply> ListAllLanesAsync(PageQuery query);

    /// <summary>Counts the stored jobs and the coming jobs of schedules by due time, and estimates how long each
    /// route's rate and hours will delay them.</summary>
    [ResponseTimeout("00:00:30")]
    [Alias("forecast")]
    public Task<ForecastReply> ForecastAsync(ForecastSpec spec);

    /// <summary>Reads a page of the collections that have jobs.</summary>
    [ResponseTimeout("00:00:30")]
    [Alias("collections")]
    public Task<JobGroupPage> CountByCollectionAsync(PageQuery query);

    /// <summary>Reads a page of the routes that have jobs. Deleted routes are included.</summary>
    [ResponseTimeout("00:00:30")]
    [Alias("routes")]
    public Task<JobGroupPage> CountByRouteAsync(PageQuery query);
}
