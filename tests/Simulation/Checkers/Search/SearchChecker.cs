using System.Runtime.InteropServices;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Workload;

namespace TimeMachine.Simulation.Checkers.Search;

/// <summary>The rules <c>counts-rows</c> and <c>search-rows</c>: counts and searches agree with the rows.</summary>
/// <remarks>A query may see any state between its call and its answer. So the jobs that have changed since the call may
/// be missing or present, and all others must be exact.</remarks>
public sealed class SearchChecker(ViolationLog violations, ReachCounters reach)
{
    private static readonly Counter Judged = Counter.Judged("counts-rows");
    private static readonly JobFilter All = new() { Database = JobPlan.Database };

    private static readonly VNodeQuery[] Counters =
    [
        new(QueryKind.Count, All),
        new(QueryKind.Routes, All) { Limit = VNodeQuery.ItemsMax },
        new(QueryKind.Collections, All) { Limit = VNodeQuery.ItemsMax },
        QueryDraws.HoursAroundTheRun,
    ];

    private readonly Dictionary<(GroupId, QueryKind), ExpectedCounts> _expected = [];

    /// <summary>Counts how often a rule has judged.</summary>
    public Action<Counter> Count { get; set; } = static _ => { };

    /// <summary>Checks after an entry that the counters by state equal the rows. If the entry has changed a job, also
    /// checks those by route, collection and hour.</summary>
    public void CheckCounters(VNodeRows rows)
    {
        foreach (var query in Counters.AsSpan(0, rows.LastChanges.Count > 0 ? Counters.Length : 1))
        {
            var expected = CollectionsMarshal.GetValueRefOrAddDefault(_expected, (rows.Group, query.Kind), out _)
                ??= new ExpectedCounts(query.Kind == QueryKind.Histogram ? (int)query.StepCount : StateSet.StateCount);
            foreach (var (job, sign) in rows.LastChanges)
            {
                if (JobOracle.Matches(query.Filter, job))
                {
                    expected.Add(CellOf(query, job), sign);
                }
            }

            var result = rows.Machine.Query(query).Last()!;
            if (!expected.Matches(GroupsOf(query, result)))
            {
                var counts = CountsOf(query, result).Where(cell => cell.Count != 0);
                violations.Add("counts-rows", $"{query} of group {rows.Group} counts {string.Join(' ', counts)} at "
                    + $"{rows.Machine.Applied}, the rows are {expected}");
            }
        }
    }

    /// <summary>Checks all counters of a replica, its index by state, and a part of its index by tag.</summary>
    public void CheckReplica(VNodeRows rows, JobStateMachine replica)
    {
        VNodeQuery[] queries =
        [
            new(QueryKind.Routes, All),
            new(QueryKind.Collections, All),
            QueryDraws.HoursAroundTheRun,
            new(QueryKind.Count, All with { Due = TimeWindow.Always with { From = new UnixMs(1) } }),
            new(QueryKind.Count, All with { Tags = JobTags.Of([new("region", "0")]) }),
        ];
        foreach (var first in queries)
        {
            var countBefore = violations.Count;
            var query = first with { Limit = VNodeQuery.ItemsMax };
            while (query is not null && violations.Count == countBefore)
            {
                var result = replica.Query(query).Last()!;
                Check(rows, replica.Applied, query, result);
                query = QueryDraws.NextPage(query, result);
            }
        }
    }

    /// <summary>Checks one page of a query. The pages have no gaps between them, so this covers the whole query.
    /// </summary>
    /// <param name="rows">The vnode's rows now.</param>
    /// <param name="since">The oldest state that the query may have seen.</param>
    /// <param name="query">A read of jobs or counts.</param>
    /// <param name="result">Its result.</param>
    public void Check(VNodeRows rows, LogIndex since, VNodeQuery query, QueryResult result)
    {
        if (result.Reached <= query.After)
        {
            violations.Add("search-rows", $"{query} of group {rows.Group} makes no progress");
        }

        var changes = rows.ChangesAfter(since);
        var changed = changes.ToHashSet();
        var matching = rows.Jobs.Where(job => IsOnPage(query, result, job) && !changed.Contains(job.Key));
        reach.Hit(Reach.QueryContinued, QueryDraws.NextPage(query, result) is null ? 0 : 1);
        if (query.Kind == QueryKind.Jobs)
        {
            CheckJobs(rows.Group, query, result, JobOracle.InOrder(matching).ToList(), changed);
            return;
        }

        var excess = CountsOf(query, result).ToDictionary();
        foreach (var (cell, count) in matching.CountBy(job => CellOf(query, job)))
        {
            excess[cell] = excess.GetValueOrDefault(cell) - count;
        }

        // A count without counters is a search. It can meet a job at its first place, and again after each change.
        var isSearch = query.Kind is QueryKind.Count or QueryKind.Histogram && !query.Filter.HasCounters;
        var excessMax = changes.Count + (isSearch ? changed.Count : 0);
        Count(Judged);
        if (excess.Values.Any(count => count < 0) || excess.Values.Sum() > excessMax)
        {
            violations.Add("counts-rows", $"{query} of group {rows.Group} differs from the rows by "
                + $"{string.Join(' ', excess.Where(cell => cell.Value != 0))} after {changes.Count} changes");
        }
    }

    private static bool IsOnPage(VNodeQuery query, QueryResult result, JobView job)
    {
        if (query.Kind is not (QueryKind.Collections or QueryKind.Routes))
        {
            return JobPosition.Of(job) > query.After && JobPosition.Of(job) <= result.Reached
                && JobOracle.Matches(query.Filter, job);
        }

        var name = CellOf(query, job).Name;
        return string.CompareOrdinal(name, query.AfterName) > 0
            && (result.GroupsReached.Length == 0 || string.CompareOrdinal(name, result.GroupsReached) <= 0);
    }

    /// <summary>Returns the place in a result at which a job is counted.</summary>
    private static (string Name, long Index) CellOf(VNodeQuery query, JobView job) => query.Kind switch
    {
        QueryKind.Count => ("", (int)job.State - 1),
        QueryKind.Histogram => ("", (job.Due - query.Filter.Due.From) / query.StepMs),
        QueryKind.Collections => (job.Key.Collection, (int)job.State - 1),
        QueryKind.Routes => (job.Content.Route.Id, (int)job.State - 1),
        _ => throw new InvariantViolationException($"{query.Kind} is not a count."),
    };

    private static IEnumerable<((string Name, long Index) Cell, long Count)> CountsOf(
        VNodeQuery query, QueryResult result) => GroupsOf(query, result)
        .SelectMany(group => group.Counts.Select((count, index) => ((group.Name, (long)index), count)));

    private static IReadOnlyList<CountedGroup> GroupsOf(VNodeQuery query, QueryResult result) =>
        query.Kind is QueryKind.Count or QueryKind.Histogram ? [new("", result.Counts)] : result.Groups;

    private void CheckJobs(
        GroupId group, VNodeQuery query, QueryResult result, List<JobView> expected, HashSet<JobKey> changed)
    {
        reach.Hit(Reach.JobFound, result.Jobs.Count);
        if (result.Jobs.Count > query.Limit || !result.Jobs.SequenceEqual(JobOracle.InOrder(result.Jobs))
            || !result.Jobs.All(job => IsOnPage(query, result, job)))
        {
            violations.Add("search-rows", $"{query} of group {group} returns too many, unsorted or unwanted jobs: "
                + string.Join(", ", result.Jobs.Select(JobOracle.Describe)));
        }

        var found = result.Jobs.Where(job => !changed.Contains(job.Key)).ToList();
        var sameCount = found.Zip(expected).TakeWhile(pair => JobOracle.IsSame(pair.First, pair.Second)).Count();
        if (sameCount < Math.Max(found.Count, expected.Count))
        {
            violations.Add("search-rows", $"{query} of group {group} returns "
                + $"{JobOracle.Describe(found.ElementAtOrDefault(sameCount))} in place of "
                + JobOracle.Describe(expected.ElementAtOrDefault(sameCount)));
        }
    }
}
