using System.Text;
using TimeMachine.Cli.Files;
using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Cli.Files;

public sealed class LargeFileTests(TutorialNode node) : FileTests(node)
{
    [Theory]
    [InlineData("apply", "", "0 9 * * * /bin/report\n", "longer than 1 MiB. Split the file, or give tm more")]
    [InlineData("apply", "- &a [a, b, c, d, e, f, g, h, i]\n", "- *a\n", "The aliases make the file longer than 1")]
    [InlineData("schedule import d c --route r --zone UTC", "", "0 9 * * * /bin/report\n", "too much for 64 MiB")]
    public async Task A_file_that_would_exhaust_the_memory_is_refused(
        string command, string start, string line, string message)
    {
        Tm.MemoryBytes = 64 << 20;

        AssertRefused(message, await RunAsync(command, start + string.Concat(Enumerable.Repeat(line, 100_000))));
    }

    [Fact]
    public void A_document_is_taken_apart_without_memory_for_each_of_its_values()
    {
        var list = $"[{string.Join(',', Enumerable.Repeat('1', 3_000_000))}]";
        var (json, lists) = ($"{{\"a\":{list}}}", $"[{list}]");
        var before = GC.GetAllocatedBytesForCurrentThread();

        var parts = (JsonText.IsValid(json), JsonText.FieldsOf(json)["a"], JsonText.ItemsOf(lists).Single());

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 8 * json.Length);
        Assert.Equal((true, list, list), parts);
    }

    [Fact]
    public void The_items_of_a_page_are_built_one_at_a_time()
    {
        const int ItemCount = 500_000;
        var page = $"{{\"cursor\":null,\"routes\":[{string.Join(',', Enumerable.Repeat("{}", ItemCount))}]}}";
        using var bytes = new MemoryStream(Encoding.UTF8.GetBytes(page));
        using var reader = new StrictReader(bytes, Encoding.UTF8, advice: "") { RecordMebiCharsMax = 4 };
        var before = GC.GetAllocatedBytesForCurrentThread();

        var first = new JsonEntries(reader).ReadAll().First();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 128 * ItemCount);
        Assert.Equal("line 1, item 1", first.Place);
    }

    [Fact]
    [Extended]
    public async Task A_collection_that_would_not_fit_into_the_memory_can_be_compared_and_exported()
    {
        const string Start = "databases:\n  $DB:\n    schedules:\n      c:\n";
        await CreateRouteAsync();
        foreach (var ids in Enumerable.Range(0, 600).Chunk(200))
        {
            AssertDone(await RunAsync("apply", Start + string.Concat(ids.Select(static id =>
                $"        s{id}: {{cron: 0 9 * * *, route: hook, meta: {new string('a', 200_000)}}}\n"))));
        }

        AssertDone(await RunAsync("apply", Start + "        added: {cron: 0 9 * * *, route: hook}\n"));

        // The data takes 229 MiB as text. The heap has 192 MiB, of which the buffers of the pages can take half.
        var heap = ("DOTNET_GCHeapHardLimit", "0xC000000");
        using var apply = Tm.Start("apply ~/file --prune --dry-run", heap);
        using var export = Tm.Start($"export {Db}", heap);

        Assert.Equal((0, 0), (await apply.StatusAsync(), await export.StatusAsync()));
        Assert.Equal(600, apply.Output.Split("delete schedule").Length - 1);
        Assert.Equal(601, export.Output.AsSpan().Count("route: hook"));
    }

    [Fact]
    public async Task An_export_that_needs_a_temporary_file_is_sorted_and_whole()
    {
        await CreateRouteAsync();
        var file = "databases:\n  $DB:\n    schedules:\n      c:\n" + string.Concat("abcdefgh".Select(static id =>
            $"        {id}:\n          cron: \"0 9 * * *\"\n          route: hook\n"
            + $"          meta: {new string(id, 200_000)}\n"));
        AssertDone(await RunAsync("apply", file));

        var yaml = await Tm.OutputAsync($"export {Db}");
        var json = await Tm.OutputAsync($"export {Db} -o json");

        var schedules = file[file.IndexOf("    schedules:", StringComparison.Ordinal)..];
        Assert.EndsWith(schedules, yaml.ReplaceLineEndings("\n"), StringComparison.Ordinal);
        Assert.Contains("nothing to change", (await RunAsync("apply", json)).Errors, StringComparison.Ordinal);
    }
}
