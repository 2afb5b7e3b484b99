using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Tests.Flow;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Search;

/// <summary>A read costs no more beside ten times as much unrelated data.</summary>
public sealed class ReadCostTests
{
    private const long HourMs = 3_600_000;

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(100)]
    public void The_list_of_lanes_does_not_read_those_of_other_databases(int ownCount) => ShouldNotGrow(count =>
    {
        var vnode = new AVnode();
        AddLanes(vnode, "other", count, static _ => -HourMs);
        AddLanes(vnode, "shop", ownCount, static lane => -lane);
        var call = new ListLanes("shop", Limit: 2);

        var (found, rowCount) = Measure(vnode, () => call.Read(vnode.Machine).Last()!.Value.BodyOf(call)!.Items);

        var oldest = Enumerable.Range(0, ownCount).Reverse().Take(2).Select(static lane => $"{lane}");
        Assert.Equal(oldest, ListLanes.MostUrgent([.. found], 2, vnode.Now).Select(static lane => lane.Key.Id));
        return rowCount;
    });

    [Fact]
    public void The_list_of_lanes_does_not_read_all_lanes_of_its_database() => ShouldNotGrow(count =>
    {
        var vnode = new AVnode();
        AddLanes(vnode, "shop", count, static lane => -lane);

        return Measure(vnode, () => new ListLanes("shop", Limit: 2).Read(vnode.Machine).Last()).RowCount;
    });

    [Theory]
    [InlineData("a")]
    [InlineData("m")]
    [InlineData("z")]
    public void A_search_reads_the_entries_of_its_rarest_tag(string rareName) => ShouldNotGrow(count =>
    {
        var vnode = new AVnode();
        JobTags TagsOf(int job) => JobTags.Of([new("b", "all"), new("y", "all"), new(rareName, $"{job}")]);
        Add(vnode, count, job => Tagged(vnode.CreateOf($"{job}", job), TagsOf(job)));

        var (ids, rowCount) = Measure(vnode, () => Find(vnode, new() { Database = "shop", Tags = TagsOf(count - 1) }));

        Assert.Equal([$"{count - 1}"], ids);
        return rowCount;
    });

    [Fact]
    public void A_search_for_a_rare_tag_does_not_read_its_small_collection() => ShouldNotGrow(count =>
    {
        var vnode = new AVnode();
        Add(vnode, count / 15, job => Tagged(vnode.CreateOf($"{job}", job), JobTags.Of([new("order", $"{job}")])));
        var (collection, tags) = (vnode.CreateOf("7", 0).Key.Collection, JobTags.Of([new("order", "7")]));

        var (ids, rowCount) = Measure(
            vnode, () => Find(vnode, new() { Database = "shop", Collection = collection, Tags = tags }));

        Assert.Equal(["7"], ids);
        return rowCount;
    });

    [Fact]
    public void A_search_in_a_small_collection_does_not_read_its_tag_in_other_collections() => ShouldNotGrow(count =>
    {
        var (vnode, tags) = (new AVnode(), JobTags.Of([new("customer", "7")]));
        Add(vnode, count, job => Tagged(vnode.CreateOf($"{job}", job), tags));
        Add(vnode, 1, _ => Tagged(vnode.CreateOf("own", HourMs), tags) with { Key = JobKey.Of("shop", "few", "own") });

        var (ids, rowCount) = Measure(
            vnode, () => Find(vnode, new() { Database = "shop", Collection = "few", Tags = tags }));

        Assert.Equal(["own"], ids);
        return rowCount;
    });

    [Fact]
    public void A_search_skips_the_hours_in_which_only_other_databases_have_jobs() => ShouldNotGrow(count =>
    {
        var vnode = new AVnode();
        var ownCount = 2 * vnode.Options.SearchRowsMax;
        Add(vnode, count, job => In("other", vnode.CreateOf($"{job}", job % 2 * 4 * HourMs)));
        Add(vnode, ownCount, job => vnode.CreateOf($"{job}", 2 * HourMs));

        var (ids, rowCount) = Measure(vnode, () => Find(vnode, new() { Database = "shop" }));

        Assert.Equal(ownCount, ids.Count);
        return rowCount;
    });

    [Fact]
    public void A_query_for_the_jobs_of_a_tag_reads_the_schedules_only_once() => ShouldNotGrow(count =>
    {
        var vnode = new AVnode();
        JobTags TagsOf(string customer) => JobTags.Of([new("customer", customer)]);
        Add(vnode, count, job => Tagged(vnode.CreateOf($"{job}", job), TagsOf(job < 5 ? "ada" : $"{job}")));
        Add(vnode, count, number => new PutSchedule
        {
            Key = AVnode.Key($"{number}"),
            Time = vnode.Now,
            RouteRevision = new(1),
            Definition = new()
            {
                Timetable = new() { Cron = "0 0 1 1 *" },
                Content = new() { Route = AVnode.Route, Tags = TagsOf($"{number}") },
            },
        });
        QueryResult Ask(string customer) => vnode.Machine
            .Query(new(QueryKind.Tagged, new() { Database = "shop", Tags = TagsOf(customer) }) { Limit = 64 }).Last()!;
        Assert.Equal("invoices", Assert.Single(Ask("99").Groups).Name);
        var before = vnode.Store.ReadCount;

        var result = Ask("ada");

        Assert.Equal((5, 0, JobPosition.End), (result.Jobs.Count, result.Groups.Count, result.Reached));
        return vnode.Store.ReadCount - before;
    });

    [Fact]
    public void A_query_for_the_jobs_of_a_tag_ends_although_another_collection_has_the_tag()
    {
        var (vnode, tags) = (new AVnode(), JobTags.Of([new("customer", "ada")]));
        Add(vnode, 400, job => Tagged(vnode.CreateOf("x", job), tags) with { Key = JobKey.Of("shop", "x", $"{job}") });
        Add(vnode, 300, job => Tagged(vnode.CreateOf($"{job}", HourMs + job), job == 299 ? tags : default));
        var filter = new JobFilter { Database = "shop", Collection = "invoices", Tags = tags };

        var result = vnode.Machine.Query(new(QueryKind.Tagged, filter) { Limit = 64 }).Last()!;

        Assert.Equal((1, JobPosition.End), (result.Jobs.Count, result.Reached));
    }

    private static void ShouldNotGrow(Func<int, long> countRowsBeside)
    {
        var (few, many) = (countRowsBeside(600), countRowsBeside(6_000));
        Assert.True(many <= few, $"{few} rows, and then {many}");
    }

    private static (T Result, long RowCount) Measure<T>(AVnode vnode, Func<T> read)
    {
        vnode.Restart();
        var before = vnode.Store.ReadCount;
        return (read(), vnode.Store.ReadCount - before);
    }

    private static List<string> Find(AVnode vnode, JobFilter filter)
    {
        var search = new JobSearch(vnode.Machine.VNode, filter, after: default, needsRows: true);
        var ids = new List<string>();
        while (!search.IsAtEnd)
        {
            var found = new List<FoundJob>();
            search.Step(int.MaxValue, found, int.MaxValue);
            ids.AddRange(found.Select(static job => job.Key.Id));
        }

        return ids;
    }

    /// <summary>Each lane has one job with a place, and one that is parked.</summary>
    private static void AddLanes(AVnode vnode, string database, int count, Func<int, long> delayMsOf) =>
        Add(vnode, 2 * count, job => In(database, vnode.EntryOf($"{{{job / 2}}}{job}", delayMsOf(job / 2))));

    private static void Add(AVnode vnode, int count, Func<int, JobCommand> commandOf)
    {
        foreach (var chunk in Enumerable.Range(0, count).Select(commandOf).ToList().Chunk(200))
        {
            Assert.All(vnode.ApplyAll(chunk), static answer => Assert.True(answer.IsOk));
        }
    }

    private static WriteJob In(string database, WriteJob write) => write with
    {
        Key = JobKey.Of(database, write.Key.Collection, write.Key.Id),
        Content = write.Content with { Route = RouteKey.Of(database, "billing") },
    };

    private static WriteJob Tagged(WriteJob write, JobTags tags) =>
        write with { Content = write.Content with { Tags = tags } };
}
