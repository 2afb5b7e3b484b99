using Orleans.Concurrency;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Validates the searches of one database, and sends them to all vnodes.</summary>
[StatelessWorker]
[Reentrant]
internal sealed class SearchGrain(Searches searches) : Grain, ISearchGrain
{
    private static readonly TimeSpan CountTime = TimeSpan.FromSeconds(5);

    /// <summary>The database that the grain's key names. A node without a silo sets it.</summary>
    public string Database { get => field ??= this.GetPrimaryKeyString(); init; }

    public Task<JobPage> FindAsync(JobSelector selector, PageQuery query)
    {
        var error = SearchRules.Check(selector) ?? PageRules.Check(query);
        var after = error is null ? SearchMapper.PositionOf(query.Cursor) : null;
        return searches.RunAsync(Database, error ?? (after is null ? PageRules.BadCursor : null), async search =>
        {
            var (jobs, next) = await search.FindAsync(FilterOf(selector), after!.Value, query.Limit);
            var openings = searches.NewOpenings();
            return new JobPage { Jobs = [.. jobs.Select(openings.JobOf)], Cursor = SearchMapper.CursorOf(next) };
        });
    }

    public Task<CountReply> CountAsync(JobSelector selector) =>
        searches.RunAsync(Database, SearchRules.Check(selector), async search =>
        {
            var (counts, isExact) = await SumAsync(search, new VNodeQuery(QueryKind.Count, FilterOf(selector)));
            return new CountReply { States = SearchMapper.StatesOf(counts), IsExact = isExact };
        });

    public Task<HistogramReply> CountDueAsync(JobSelector selector, long stepMs) =>
        searches.RunAsync(Database, SearchRules.Check(selector, stepMs), async search =>
        {
            var filter = FilterOf(selector);
            filter = filter with { States = filter.States.Intersect(StateSet.Unfinished) };
            var (counts, isExact) =
                await SumAsync(search, new VNodeQuery(QueryKind.Histogram, filter) { StepMs = stepMs });
            return new HistogramReply { Counts = [.. counts], IsExact = isExact };
        });

    public Task<ReasonsReply> CountByReasonAsync(JobSelector selector) =>
        searches.RunAsync(Database, SearchRules.Check(selector), async search =>
        {
            var (counts, isAtEnd) = await search.CountReasonsAsync(FilterOf(selector), CountTime);
            var listed = counts.ToList().Take(Limits.ReasonsMax).ToList();
            return new ReasonsReply
            {
                Reasons = [.. listed.Select(SearchMapper.GroupOf)],
                OtherCount = counts.JobCount - listed.Sum(static group => group.Total),
                IsExact = isAtEnd && !counts.HasForgotten,
            };
        });

    public Task<LanesReply> ListLanesAsync(int limit) =>
        searches.RunAsync(Database, FlowRules.CheckLimit(limit), async search =>
        {
            var (lanes, now) = await search.ListLanesAsync(Database, limit);
            return new LanesReply { Lanes = [.. lanes.Select(lane => LaneMapper.SummaryOf(lane, now))] };
        });

    public Task<LanesReply> ListAllLanesAsync(PageQuery query) => searches.ListAllLanesAsync(Database, query);

    public Task<ForecastReply> ForecastAsync(ForecastSpec spec) => searches.ForecastAsync(Database, spec);

    public Task<JobGroupPage> CountByCollectionAsync(PageQuery query) =>
        searches.CountGroupsAsync(Database, QueryKind.Collections, query);

    public Task<JobGroupPage> CountByRouteAsync(PageQuery query) =>
        searches.CountGroupsAsync(Database, QueryKind.Routes, query);

    private JobFilter FilterOf(JobSelector selector) => SearchMapper.FilterOf(Database, selector);

    private static async Task<(long[] Counts, bool IsExact)> SumAsync(VNodeSearch search, VNodeQuery query)
    {
        var parts = await search.CountAsync(query, CountTime, enough: long.MaxValue);
        return (VNodeSearch.Sum(parts.Select(static part => part.Counts)), parts.All(static part => part.IsExact));
    }
}
