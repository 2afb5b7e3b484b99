using System.Buffers.Text;
using System.Text.Json.Nodes;
using TimeMachine.Api.Tests.Documents;
using TimeMachine.Api.Tests.Hosting;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Search;
using static TimeMachine.Api.Tests.EndToEnd.SearchCluster;

namespace TimeMachine.Api.Tests.EndToEnd;

/// <summary>Searches, counts and bulk operations over the vnodes of real nodes.</summary>
public sealed partial class RealSearchTests(SearchCluster cluster) : IClassFixture<SearchCluster>
{
    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    [InlineData(1_000)]
    public async Task Pages_have_unfinished_jobs_by_due_time_and_then_finished_ones_newest_first(int limit)
    {
        var db = $"pages{limit}";
        await cluster.CreateRoutesAsync(db);
        var ids = Enumerable.Range(0, 24).Select(number => $"{number:00}").ToList();

        // Every third job is due at the same time, and the order of times is not that of the ids.
        await Task.WhenAll(ids.Select((id, number) => cluster.PutAsync($"{db}/c/{id}", Later - (number % 3))));
        foreach (var id in ids[..9])
        {
            await cluster.OkAsync("DELETE", $"/job/{db}/c/{id}");
        }

        var jobs = await cluster.ListAsync($"/job/{db}?limit={limit}", "jobs");

        var all = await Task.WhenAll(ids.Select(id => cluster.GetAsync($"/job/{db}/c/{id}")));
        var expected = all[9..].OrderBy(job => (long)job["trigger_time"]!)
            .Concat(all[..9].OrderByDescending(job => (long)job["finished_at"]!));
        Assert.Equal(expected.Select(job => (string?)job["id"]), jobs.Select(job => (string?)job["id"]));
        Assert.InRange((await cluster.GetAsync($"/job/{db}?limit={limit}"))["jobs"]!.AsArray().Count, 0, limit);
    }

    [Fact]
    public async Task Each_condition_narrows_a_search_and_its_count()
    {
        var finishedAt = await FillAsync("narrow");
        (string Query, string Ids)[] cases =
        [
            ("", "a1 a2 b1 b2"), ("collection=two", "b1 b2"), ("route=broken", "a2"),
            ("state=cancelled,dead", "b2"), ("id_prefix=a", "a1 a2"), ("tags=customer=7", "a1 b1 b2"),
            ("tags=customer=7,note=a%20b%3Dc", "b1"), ("tags=customer=70", "a2"), ("tags=Customer=7", ""),
            ($"due_from={Later + HourMs}&state=scheduled", "a2 b1"), ($"due_to={Later + HourMs}", "a1 b2"),
            ("due_from=2100-01-01T02:00:00+01:00&due_to=2100-01-01T01:00:00.001Z", "a2"),
            ($"finished_from={finishedAt}", "b2"), ($"finished_to={finishedAt}", ""), ("finished_from=0", "b2"),
            ("collection=two&tags=customer=7&state=scheduled&route=hook", "b1"),
        ];

        foreach (var (query, ids) in cases)
        {
            var count = await cluster.GetAsync($"/count/narrow?{query}");

            Assert.Equal((query, ids), (query, await cluster.FindAsync("narrow", query)));
            Assert.Equal((query, (ids.Length + 1) / 3, true), (query, (int)count["total"]!, (bool)count["exact"]!));
        }
    }

    [Fact]
    public async Task Collections_and_routes_are_listed_by_name_with_their_counts()
    {
        await FillAsync("groups");

        var collections = await cluster.ListAsync("/count/groups/collections?limit=1", "groups");
        var routes = await cluster.ListAsync("/count/groups/routes?limit=9", "groups");

        Assert.Equal([("one", 2, 2, 0), ("two", 2, 1, 1)], collections.Select(Summary));
        Assert.Equal([("broken", 1, 1, 0), ("hook", 3, 2, 1)], routes.Select(Summary));

        static (string, int, int, int) Summary(JsonNode group) => ((string)group["name"]!, (int)group["total"]!,
            (int)group["states"]!["scheduled"]!, (int)group["states"]!["cancelled"]!);
    }

    [Fact]
    public async Task A_histogram_counts_unfinished_jobs_by_counters_and_by_a_search()
    {
        await FillAsync("due");
        var window = $"/count/due/due?due_from={Later}&due_to={Later + (4 * HourMs)}";

        var hours = await cluster.GetAsync($"{window}&step_ms={HourMs}");
        var uneven = await cluster.GetAsync($"{window}&step_ms={(3 * HourMs) - 1}");
        var tagged = await cluster.GetAsync($"{window}&step_ms={HourMs}&tags=customer=7");
        var finished = await cluster.GetAsync($"{window}&step_ms={HourMs}&state=cancelled");

        Assert.Equal((Later, HourMs, true), ((long)hours["from"]!, (long)hours["step_ms"]!, (bool)hours["exact"]!));
        Assert.Equal(
            ["[1,1,0,1]", "[2,1]", "[1,0,0,1]", "[0,0,0,0]"],
            new[] { hours, uneven, tagged, finished }.Select(histogram => histogram["counts"]!.ToJsonString()));
    }

    [Fact]
    public async Task A_move_keeps_the_tags_and_a_put_replaces_them()
    {
        await cluster.CreateRoutesAsync("tags");
        await cluster.PutAsync("tags/c/a", tags: """{"customer":"7","city":"Zürich"}""");

        await cluster.OkAsync("POST", "/job/tags/c/a/move", """{"delay_ms":3600000}""");
        var moved = await cluster.FindAsync("tags", "tags=city=Z%C3%BCrich");
        await cluster.PutAsync("tags/c/a", tags: """{"customer":"8"}""");

        Assert.Equal(("a", ""), (moved, await cluster.FindAsync("tags", "tags=customer=7")));
        Assert.Equal("""{"customer":"8"}""", (await cluster.GetAsync("/job/tags/c/a"))["tags"]!.ToJsonString());
    }

    [Fact]
    public async Task A_create_with_other_tags_is_not_a_repeat()
    {
        await cluster.CreateRoutesAsync("repeat");
        await cluster.PutAsync("repeat/c/a", tags: """{"a":"1","b":"2"}""");

        var same = await CreateAsync("""{"b":"2","a":"1"}""");
        var other = await CreateAsync("""{"a":"1"}""");

        Assert.Equal((200, "E003"), (same.Status, other.Code));

        Task<ApiAnswer> CreateAsync(string tags) => cluster.SendAsync(
            "POST",
            "/job/repeat/c",
            $$"""{"id":"a","trigger_time":{{Later}},"route":"hook","meta":"repeat/c/a","tags":{{tags}}}""");
    }

    [Fact]
    public async Task A_restored_job_is_found_by_its_tags()
    {
        await FillAsync("restore");
        var pages = new List<JsonNode> { await cluster.GetAsync("/backup?db=restore") };
        while ((string?)pages[^1]["cursor"] is { } cursor)
        {
            pages.Add(await cluster.GetAsync($"/backup?db=restore&cursor={Uri.EscapeDataString(cursor)}"));
        }

        await RunAsync("restore", """{"action":"delete","all":true}""");
        Assert.Equal("", await cluster.FindAsync("restore"));
        var offset = pages.Max(page => (long)page["offset"]!);
        foreach (var page in pages.Where(page => (string?)page["kind"] == "jobs"))
        {
            var body = $$"""{"offset":{{offset}},"data":"{{page["data"]}}","stayed_stopped":true}""";
            await cluster.OkAsync("POST", "/restore", body);
        }

        Assert.Equal("a1 b1", await cluster.FindAsync("restore", "tags=customer=7&state=scheduled"));
        Assert.Equal(3, (int)(await cluster.GetAsync("/count/restore"))["states"]!["scheduled"]!);
    }

    [Fact]
    public async Task A_forged_cursor_is_refused_or_is_only_a_position()
    {
        await FillAsync("forged");
        await FillAsync("private");
        var foreign = (string?)(await cluster.GetAsync("/job/private?limit=1"))["cursor"];
        long[] ranks = [0, 1, (1L << 61) - 1, 1L << 61, 1L << 62, (1L << 62) + 1, long.MaxValue - 1];

        foreach (var cursor in ranks.Select(CursorOf).Append(foreign))
        {
            var jobs = (await cluster.GetAsync($"/job/forged?cursor={cursor}"))["jobs"]!.AsArray();
            Assert.All(jobs, job => Assert.Equal("forged", (string?)job!["db"]));
        }

        foreach (var cursor in (string[])["%21", "AAAAAAAA", "_w", CursorOf(-1), CursorOf(long.MaxValue)])
        {
            var answer = await cluster.SendAsync("GET", $"/job/forged?cursor={cursor}");
            Assert.Equal((cursor, 400, "cursor"), (cursor, answer.Status, answer.Field));
        }

        Assert.Equal("cursor", (await cluster.SendAsync("GET", "/count/forged/routes?cursor=%21")).Field);
    }

    [Theory]
    [InlineData(QueryKind.Jobs, "/job/shop")]
    [InlineData(QueryKind.Count, "/count/shop")]
    [InlineData(QueryKind.Collections, "/count/shop/collections")]
    [InlineData(QueryKind.Reasons, "/count/shop/reasons")]
    [InlineData(QueryKind.Operations, "/operation/shop")]
    public async Task A_result_without_one_vnode_is_not_returned(QueryKind lost, string path)
    {
        await cluster.GetAsync(path);
        cluster.Faults.LostByLastVNode = lost;
        var answer = await cluster.SendOnceAsync("GET", path, null, []);
        cluster.Faults.LostByLastVNode = null;

        Assert.Equal((503, "E018"), (answer.Status, answer.Code));
    }

    [Fact]
    public async Task The_commands_of_the_guide_succeed()
    {
        var guide = await File.ReadAllTextAsync(
            Path.Combine(Repository.Root, "docs", "search.md"), TestContext.Current.CancellationToken);
        var commands = guide.Replace("\\\n", " ", StringComparison.Ordinal).Split('\n')
            .Where(line => line.StartsWith("curl ", StringComparison.Ordinal)).Select(CurlCommand.Parse).ToList();

        foreach (var command in commands)
        {
            var answer = await cluster.SendAsync(command.Method, command.Path, command.Body, [.. command.Headers]);
            Assert.True(answer.Status is 200 or 201, $"{command}\n{answer.Text}");
        }

        Assert.InRange(commands.Count, 4, 20);
    }

    private static string CursorOf(long rank)
    {
        var writer = new ByteWriter();
        new JobPosition(rank, default).Write(writer);
        return Base64Url.EncodeToString(writer.Written);
    }

    /// <summary>Creates three scheduled jobs and a cancelled one, and returns when that one was cancelled.</summary>
    private async Task<long> FillAsync(string db)
    {
        await cluster.CreateRoutesAsync(db);
        await Task.WhenAll(
            cluster.PutAsync($"{db}/one/a1", Later, tags: """{"customer":"7"}"""),
            cluster.PutAsync($"{db}/one/a2", Later + HourMs, "broken", """{"customer":"70"}"""),
            cluster.PutAsync($"{db}/two/b1", Later + (3 * HourMs), tags: """{"customer":"7","note":"a b=c"}"""),
            cluster.PutAsync($"{db}/two/b2", Later, tags: """{"customer":"7"}"""));
        await cluster.OkAsync("DELETE", $"/job/{db}/two/b2");
        return (long)(await cluster.GetAsync($"/job/{db}/two/b2"))["finished_at"]!;
    }
}
