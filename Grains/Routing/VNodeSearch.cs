using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Forecasts;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Grains.Routing;

/// <summary>Sends a query to all vnodes, and merges their results.</summary>
/// <remarks>Its methods throw <see cref="QueryRefusedException"/> if a vnode does not answer, because a result without
/// that vnode would be wrong.</remarks>
internal sealed class VNodeSearch(IVNodes vnodes, TimeProvider time)
{
    /// <summary>The most vnodes that work on one search at a time.</summary>
    private const int ParallelMax = 16;

    /// <summary>A page also ends after this many rounds, in case the clock stands still.</summary>
    private const int RoundsMax = 32;

    /// <summary>A page ends with the job at which its metas reach this size.</summary>
    private const long PageBytesMax = 4 * 1024 * 1024;

    /// <summary>After every vnode has answered once, a page is filled for this long.</summary>
    private static readonly TimeSpan FillTime = TimeSpan.FromMilliseconds(50);

    private static readonly Comparer<byte[]> ByBytes =
        Comparer<byte[]>.Create(static (left, right) => left.AsSpan().SequenceCompareTo(right));

    /// <summary>Sends the same query to each vnode once. The results are in the order of the vnodes.</summary>
    public Task<QueryResult[]> AskAllAsync(VNodeQuery query) => AskAsync(Enumerable.Range(0, vnodes.Count), _ => query);

    /// <summary>Starts or stops an operation on each vnode. The rows are in the order of the vnodes.</summary>
    public Task<OperationRow[]> AskAllAsync(ChangeOperation change) =>
        AskEachAsync<ChangeOperation, OperationRow>(Enumerable.Range(0, vnodes.Count), _ => change);

    /// <summary>Returns the blocked and the longest lanes of a database, and the time used to classify them.</summary>
    public async Task<(List<LaneView> Lanes, UnixMs Now)> ListLanesAsync(string database, int limit)
    {
        var call = new ListLanes(database, limit);
        var pages = await AskEachAsync<ListLanes, ListPage<LaneView>>(Enumerable.Range(0, vnodes.Count), _ => call);
        var now = new UnixMs(time.GetUtcNow().ToUnixTimeMilliseconds());
        return (ListLanes.MostUrgent([.. pages.SelectMany(static page => page.Items)], limit, now), now);
    }

    /// <summary>Adds up the due times of all vnodes.</summary>
    /// <returns>False if a vnode has extrapolated from a sample.</returns>
    public async Task<bool> ForecastAsync(ForecastQuery query, RouteSlots stored, RouteSlots coming)
    {
        var call = new ForecastVNode(query);
        var isExact = true;

        // Without waves, the memory of a forecast would grow with the number of vnodes.
        foreach (var wave in Enumerable.Range(0, vnodes.Count).Chunk(ParallelMax))
        {
            foreach (var part in await AskEachAsync<ForecastVNode, VNodeForecast>(wave, _ => call))
            {
                stored.Add(part.Stored);
                coming.Add(part.Coming);
                isExact &= part.IsExact;
            }
        }

        return isExact;
    }

    private Task<QueryResult[]> AskAsync(IEnumerable<int> asked, Func<int, VNodeQuery> queryOf) =>
        AskEachAsync<SearchVNode, QueryResult>(asked, vnode => new SearchVNode(queryOf(vnode)));

    private async Task<TBody[]> AskEachAsync<TCall, TBody>(IEnumerable<int> asked, Func<int, TCall> callOf)
        where TCall : GroupCall, IReturns<TBody>
        where TBody : class, IAnswerBody
    {
        using var turns = new SemaphoreSlim(ParallelMax);
        var refusal = ErrorCode.None;
        var results = await Task.WhenAll(asked.Select(async vnode =>
        {
            await turns.WaitAsync();
            var call = callOf(vnode);

            // After a refusal, further reads would be wasted. Further writes still complete more of the work.
            var answer = refusal == ErrorCode.None || !call.IsRead
                ? await vnodes.AskAsync(new VNodeId(vnode), call)
                : new JobAnswer(refusal);
            if (!answer.IsOk)
            {
                refusal = answer.Code;
            }

            turns.Release();
            return (Body: answer.BodyOf(call), answer.Code);
        }));
        return Array.ConvertAll(results, static one => one.Body ?? throw new QueryRefusedException(one.Code));
    }

    /// <summary>Finds the jobs after a position.</summary>
    /// <returns>The jobs, and the position after which the next page begins.</returns>
    public async Task<(List<JobView> Jobs, JobPosition Next)> FindAsync(JobFilter filter, JobPosition after, int limit)
    {
        var (found, reached) = (new List<JobView>(), Enumerable.Repeat(after, vnodes.Count).ToArray());
        var share = Math.Min(limit, (2 * limit / vnodes.Count) + 4);
        var (asked, begun) = (Enumerable.Range(0, vnodes.Count).ToList(), 0L);
        for (var round = 0; ; round++)
        {
            var query = new VNodeQuery(QueryKind.Jobs, filter) { Limit = Math.Min(limit, share << Math.Min(round, 8)) };
            foreach (var wave in asked.Chunk(ParallelMax))
            {
                // Otherwise the memory of a search would grow with the number of vnodes.
                CutToPage(found, limit);
                await FindInAsync(wave, query, reached, found);
            }

            // Only vnodes that have not passed the last job of the page can still have one for it.
            var end = CutToPage(found, limit);
            asked = [.. Enumerable.Range(0, vnodes.Count).Where(vnode => reached[vnode] < end)];
            if (round == 0)
            {
                begun = time.GetTimestamp();
            }

            if (asked.Count == 0 || round == RoundsMax || time.GetElapsedTime(begun) >= FillTime)
            {
                var next = JobPosition.Min(end, reached.Min());
                return (found.FindAll(job => JobPosition.Of(job) <= next), next);
            }
        }
    }

    private async Task FindInAsync(int[] asked, VNodeQuery query, JobPosition[] reached, List<JobView> found)
    {
        var results = await AskAsync(asked, vnode => query with { After = reached[vnode] });
        foreach (var (vnode, result) in asked.Zip(results))
        {
            found.AddRange(result.Jobs);
            reached[vnode] = result.Reached;
        }
    }

    /// <summary>Runs a count or a histogram until all vnodes have finished, the time is over, or
    /// <paramref name="enough"/> jobs are counted.</summary>
    /// <returns>The counts of each vnode, and whether it has finished.</returns>
    public async Task<(long[] Counts, bool IsExact)[]> CountAsync(VNodeQuery query, TimeSpan timeMax, long enough)
    {
        var (sums, reached) = (new long[vnodes.Count][], new JobPosition[vnodes.Count]);
        var (asked, begun, total) = (Enumerable.Range(0, vnodes.Count).ToList(), time.GetTimestamp(), 0L);
        do
        {
            var results = await AskAsync(asked, vnode => query with { After = reached[vnode] });
            foreach (var (vnode, result) in asked.Zip(results))
            {
                sums[vnode] = Sum([sums[vnode] ?? [], result.Counts]);
                reached[vnode] = result.Reached;
                total += result.Counts.Sum();
            }

            asked.RemoveAll(vnode => reached[vnode] == JobPosition.End);
        }
        while (asked.Count > 0 && total < enough && time.GetElapsedTime(begun) < timeMax);

        return [.. sums.Select((counts, vnode) => (counts, reached[vnode] == JobPosition.End))];
    }

    /// <summary>Counts dead and unknown jobs by reason until all vnodes have finished, or the time is over.</summary>
    /// <returns>The counts, and whether all vnodes have finished.</returns>
    public async Task<(ReasonCounts Counts, bool IsAtEnd)> CountReasonsAsync(JobFilter filter, TimeSpan timeMax)
    {
        var query = new VNodeQuery(QueryKind.Reasons, filter);
        var counts = new ReasonCounts();
        var reached = new JobPosition[vnodes.Count];
        var waiting = new Queue<int>(Enumerable.Range(0, vnodes.Count));
        var begun = time.GetTimestamp();
        do
        {
            // Without waves, the memory of a count would grow with the number of vnodes.
            var wave = waiting.Take(ParallelMax).ToList();
            foreach (var result in await AskAsync(wave, vnode => query with { After = reached[vnode] }))
            {
                var vnode = waiting.Dequeue();
                counts.Add(result.Groups);
                reached[vnode] = result.Reached;
                if (result.Reached != JobPosition.End)
                {
                    waiting.Enqueue(vnode);
                }
            }
        }
        while (waiting.Count > 0 && time.GetElapsedTime(begun) < timeMax);

        return (counts, waiting.Count == 0);
    }

    /// <summary>Counts the jobs of the next collections, routes or databases.</summary>
    /// <returns>The groups, and the name after which the next page begins; null on the last page.</returns>
    public async Task<(List<CountedGroup> Groups, string? Next)> CountGroupsAsync(VNodeQuery query)
    {
        var results = await AskAllAsync(query);
        var next = results.Select(static result => result.GroupsReached).Where(static name => name.Length > 0)
            .MinBy(Utf8, ByBytes);
        var groups = results.SelectMany(static result => result.Groups).GroupBy(static group => group.Name)
            .Where(same => next is null || ByBytes.Compare(Utf8(same.Key), Utf8(next)) <= 0)
            .Select(static same => new CountedGroup(same.Key, Sum(same.Select(static group => group.Counts))))
            .OrderBy(static group => Utf8(group.Name), ByBytes).ToList();
        return groups.Count > query.Limit ? (groups[..query.Limit], groups[query.Limit - 1].Name) : (groups, next);
    }

    /// <summary>Adds lists of counts item by item.</summary>
    public static long[] Sum(IEnumerable<IReadOnlyList<long>> lists)
    {
        long[] sums = [];
        foreach (var counts in lists)
        {
            Array.Resize(ref sums, Math.Max(sums.Length, counts.Count));
            for (var i = 0; i < counts.Count; i++)
            {
                sums[i] += counts[i];
            }
        }

        return sums;
    }

    /// <summary>Sorts the jobs, and removes those that a page cannot hold.</summary>
    /// <returns>The position of the last job if the page is full; otherwise the end.</returns>
    private static JobPosition CutToPage(List<JobView> jobs, int limit)
    {
        jobs.Sort(static (left, right) => JobPosition.Of(left).CompareTo(JobPosition.Of(right)));
        var bytes = 0L;
        for (var i = 0; i < jobs.Count; i++)
        {
            bytes += jobs[i].PayloadBytes;
            if (i + 1 == limit || bytes >= PageBytesMax)
            {
                jobs.RemoveRange(i + 1, jobs.Count - i - 1);
                return JobPosition.Of(jobs[i]);
            }
        }

        return JobPosition.End;
    }

    private static byte[] Utf8(string name) => System.Text.Encoding.UTF8.GetBytes(name);
}
