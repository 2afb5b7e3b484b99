using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Replication;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Search;

public sealed class SearchTests
{
    private const long HourMs = 3_600_000;
    private static readonly JobFilter Shop = new() { Database = "shop" };

    [Theory, Extended]
    [InlineData(1)]
    [InlineData(2)]
    public void Searches_and_counts_equal_the_rows_through_changes_retention_merges_and_restarts(ulong seed)
    {
        var jobs = new MixedJobs(seed);
        var statesSeen = new HashSet<JobState>();
        for (var round = 0; round < 24; round++)
        {
            jobs.Change(400);
            if (round % 3 == 0)
            {
                jobs.Vnode.AdvanceFinishedFloor(jobs.Vnode.Now - 30_000, jobs.Vnode.Now - 90_000);
            }

            ((Action[])[jobs.Vnode.Purge, jobs.Vnode.Restart, () => jobs.Change(5)])[jobs.Draw(3)]();

            ShouldAnswerLikeItsRows(jobs);
            statesSeen.UnionWith(jobs.Matching(Shop).Select(static job => job.State));
        }

        Assert.Equal([JobState.Expired], StateSet.All.ToList().Except(statesSeen));
    }

    [Fact]
    public void Jobs_of_an_older_version_are_indexed_while_they_change()
    {
        var jobs = new MixedJobs(seed: 3);
        jobs.Change(900);
        jobs.Change(900);
        DropIndex(jobs.Vnode);

        var steps = 0;
        for (; !jobs.Vnode.Machine.IsIndexed; steps++)
        {
            jobs.Vnode.Apply(new BuildIndex { Time = jobs.Vnode.Now });
            jobs.Change(100);
            jobs.Vnode.Restart();
        }

        Assert.InRange(steps, 10, 20);
        ShouldAnswerLikeItsRows(jobs);
    }

    [Fact]
    public void A_few_dead_or_tagged_jobs_among_many_are_found_by_the_first_query()
    {
        var vnode = new AVnode();
        var tags = JobTags.Of([new("customer", "7")]);
        Enumerable.Range(0, 6_000).Chunk(500).ToList()
            .ForEach(numbers => vnode.ApplyAll([.. numbers.Select(number => vnode.CreateOf($"job-{number}", -1))]));
        vnode.Apply(vnode.CreateOf("tagged", 1) with { Content = new() { Route = AVnode.Route, Tags = tags } });
        vnode.Create("dead");
        vnode.Resolve("dead", vnode.Claim("dead"), OutcomeKind.Dead);

        var byState = FirstResult(vnode, Shop with { States = StateSet.Of(JobState.Dead) });
        var byTag = FirstResult(vnode, Shop with { Tags = tags });

        Assert.Equal(("dead", JobPosition.End), (Assert.Single(byState.Jobs).Key.Id, byState.Reached));
        Assert.Equal(("tagged", JobPosition.End), (Assert.Single(byTag.Jobs).Key.Id, byTag.Reached));
    }

    [Theory]
    [InlineData(12, true)]
    [InlineData(40, false)]
    public void An_id_is_found_by_the_first_query_unless_there_are_many_large_collections(int count, bool isFound)
    {
        var vnode = new AVnode();
        foreach (var collection in Enumerable.Range(0, count))
        {
            vnode.ApplyAll([.. Enumerable.Range(0, 400).Select(number => vnode.CreateOf("a", -1) with
            {
                Key = JobKey.Of("shop", $"c{collection}", number % 2 == 0 ? $"a-{number}" : $"z-{number}"),
            })]);
        }

        JobKey[] wanted = [JobKey.Of("shop", "c0", "order-7"), JobKey.Of("shop", "c9", "order-77")];
        vnode.ApplyAll([.. wanted.Select(key => vnode.CreateOf("a", 1) with { Key = key })]);

        var result = FirstResult(vnode, Shop with { IdPrefix = "order-7" });

        Assert.Equal(isFound ? wanted : [], result.Jobs.Select(static job => job.Key));
        Assert.Equal(isFound, result.Reached == JobPosition.End);
    }

    [Theory]
    [InlineData("rival")]
    [InlineData("the rival")]
    public void A_position_names_no_job_of_another_database(string rival)
    {
        var vnode = new AVnode();
        foreach (var numbers in Enumerable.Range(0, 6_000).Chunk(500))
        {
            vnode.ApplyAll([.. numbers.Select(number => number < 5_400
                ? vnode.CreateOf("a", number) with { Key = JobKey.Of(rival, "secret", $"{number}") }
                : vnode.CreateOf($"job-{number}", number))]);
        }

        var reached = FirstResult(vnode, Shop).Reached;

        Assert.InRange(reached.Rank - vnode.Now.Value, 1, 5_399);
        Assert.True(reached.Key.IsEmpty || reached.Key.Database == "shop");
    }

    [Theory, Extended]
    [InlineData(1, 1_024)]
    [InlineData(1_500, 200)]
    public void A_count_by_reason_reads_few_jobs_in_a_turn_and_returns_few_groups(int reasonCount, int jobsMax)
    {
        var vnode = new AVnode();
        foreach (var number in Enumerable.Range(0, 1_500))
        {
            vnode.Create($"{number}");
            var outcome = vnode.OutcomeOf($"{number}", vnode.Claim($"{number}"), OutcomeKind.Dead);
            vnode.Apply(outcome with { HttpStatus = (ushort)(400 + (number % reasonCount)) });
        }

        var turns = vnode.Machine.Query(new VNodeQuery(QueryKind.Reasons, Shop)).ToList();

        var jobCount = turns[^1]!.Groups.Sum(static group => group.Total);
        Assert.InRange(jobCount, 100, Math.Min(jobsMax, 32 * turns.Count));
        Assert.NotEqual(JobPosition.End, turns[^1]!.Reached);
    }

    [Fact]
    public void A_job_shows_when_it_finished_although_its_database_has_its_own_retention()
    {
        var vnode = new AVnode();
        vnode.Create("a");

        vnode.Apply(vnode.AskOf(JobCommandKind.Cancel, "a") with { Terms = new DatabaseTerms(5 * HourMs, 0) });
        vnode.Restart();

        Assert.Equal(vnode.Now, vnode.Get("a")!.EndedAt);
        Assert.Single(FirstResult(vnode, Shop with { Finished = new TimeWindow(vnode.Now, vnode.Now + 1) }).Jobs);
    }

    [Fact]
    public void No_index_entry_or_counter_remains_after_the_retention_of_the_last_job()
    {
        var vnode = new AVnode();
        var content = new JobContent { Route = AVnode.Route, Tags = JobTags.Of([new("a", "1")]) };
        vnode.Apply(vnode.CreateOf("a") with { Content = content });
        vnode.Ask(JobCommandKind.Cancel, "a");

        vnode.Now += 120_000;
        vnode.AdvanceFinishedFloor(vnode.Now, vnode.Now);
        vnode.Purge();

        Assert.Empty(RowsFrom(vnode, RowSpace.Jobs));
        Assert.Equal(0, vnode.Machine.StoredBytes);
    }

    private static QueryResult FirstResult(AVnode vnode, JobFilter filter) =>
        vnode.Machine.Query(new VNodeQuery(QueryKind.Jobs, filter) { Limit = 10 }).First(result => result is not null)!;

    private static List<StoredRow> RowsFrom(AVnode vnode, byte space)
    {
        var rows = new List<StoredRow>();
        vnode.Store.Scan([space], [0xFF], int.MaxValue, rows);
        return rows.FindAll(static row => !row.IsDeleted);
    }

    /// <summary>Leaves the rows that a version without the index would have written.</summary>
    private static void DropIndex(AVnode vnode) => vnode.Restart(store =>
    {
        RowsFrom(vnode, RowSpace.Index).FindAll(static row => row.Key.Span[0] != RowSpace.Waits)
            .ForEach(row => store.Delete(row.Key.Span));
        store.Delete([RowSpace.Meta, (byte)'i']);
    });

    private static void ShouldAnswerLikeItsRows(MixedJobs jobs)
    {
        for (var i = 0; i < 8; i++)
        {
            var filter = i == 0 ? Shop : jobs.DrawFilter();
            var expected = jobs.Matching(filter);
            var pages = jobs.AskToEnd(new VNodeQuery(QueryKind.Jobs, filter) { Limit = 20 + jobs.Draw(300) });

            Assert.Equal(expected.Select(Summary), pages.SelectMany(static page => page.Jobs).Select(Summary));
            Assert.Equal(CountByState(expected), Sum(jobs.AskToEnd(new VNodeQuery(QueryKind.Count, filter))));
            ShouldCountByReason(jobs, filter);
            ShouldCountByDueTime(jobs, filter, stepMs: i % 2 == 0 ? HourMs : 1_000_001);
        }

        ShouldCountGroups(jobs, QueryKind.Collections, static job => job.Key.Collection);
        ShouldCountGroups(jobs, QueryKind.Routes, static job => job.Content.Route.Id);
        ShouldCountUndecided(jobs);
    }

    private static void ShouldCountUndecided(MixedJobs jobs)
    {
        var expected = ((string[])["sho", "shop", "shop2"])
            .SelectMany(name => jobs.Matching(new JobFilter { Database = name, States = StateSet.Failed }))
            .GroupBy(static job => job.Key.Database)
            .Select(static same => $"{same.Key} {string.Join(',', CountByState([.. same]))}");
        var pages = jobs.AskToEnd(new VNodeQuery(QueryKind.Undecided, Shop) { Limit = 2 });

        var groups = pages.SelectMany(static page => page.Groups);
        Assert.Equal(expected, groups.Select(static group => $"{group.Name} {string.Join(',', group.Counts)}"));
    }

    private static void ShouldCountByDueTime(MixedJobs jobs, JobFilter filter, long stepMs)
    {
        var from = new UnixMs((jobs.Vnode.Now.Value / HourMs * HourMs) - HourMs);
        filter = filter with { States = StateSet.Unfinished, Due = new TimeWindow(from, from + (3 * HourMs)) };
        var query = new VNodeQuery(QueryKind.Histogram, filter) { StepMs = stepMs };
        var expected = new long[query.StepCount];
        jobs.Matching(filter).ForEach(job => expected[(job.Due - from) / stepMs]++);

        Assert.Equal(expected, Sum(jobs.AskToEnd(query)));
    }

    private static void ShouldCountByReason(MixedJobs jobs, JobFilter filter)
    {
        var expected = jobs.Matching(filter).GroupBy(MixedJobs.ReasonOf).Where(static same => same.Key is not null)
            .OrderByDescending(static same => same.Count()).ThenBy(static same => same.Key, StringComparer.Ordinal)
            .Select(static same => $"{same.Key} {string.Join(',', CountByState([.. same]))}");
        var counts = new ReasonCounts();
        jobs.AskToEnd(new VNodeQuery(QueryKind.Reasons, filter)).ForEach(page => counts.Add(page.Groups));

        Assert.Equal(expected, counts.ToList().Select(group => $"{group.Name} {string.Join(',', group.Counts)}"));
    }

    private static void ShouldCountGroups(MixedJobs jobs, QueryKind kind, Func<JobView, string> nameOf)
    {
        var expected = jobs.Matching(Shop).GroupBy(nameOf).OrderBy(static same => same.Key, StringComparer.Ordinal)
            .Select(static same => $"{same.Key} {string.Join(',', CountByState([.. same]))}");
        var pages = jobs.AskToEnd(new VNodeQuery(kind, Shop) { Limit = 1 + jobs.Draw(7) });

        var groups = pages.SelectMany(static page => page.Groups);
        Assert.Equal(expected, groups.Select(static group => $"{group.Name} {string.Join(',', group.Counts)}"));
    }

    private static (JobKey, JobState) Summary(JobView job) => (job.Key, job.State);

    private static long[] CountByState(List<JobView> jobs) =>
        [.. StateSet.All.ToList().Select(state => jobs.LongCount(job => job.State == state))];

    private static long[] Sum(List<QueryResult> results) =>
        [.. results[0].Counts.Select((_, i) => results.Sum(result => result.Counts[i]))];
}
