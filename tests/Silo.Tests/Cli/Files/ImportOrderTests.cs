using System.Text.Json.Nodes;
using TimeMachine.Cli.Files;
using TimeMachine.Cli.Imports;
using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Cli.Files;

/// <summary>The due jobs of a lane begin in order of their times, whatever their order in the file.</summary>
/// <remarks>The route has no worker, so the job that has got the place keeps it.</remarks>
public sealed class ImportOrderTests(TutorialNode node) : FileTests(node)
{
    private const long PastMs = 1_600_000_000_000;

    [Theory]
    [InlineData(20)]
    [InlineData(2_500)]
    public async Task The_earliest_job_gets_the_place_although_it_is_the_last_row(int count)
    {
        await Tm.OutputAsync($"route set {Db} hook --pull");
        var rows = Enumerable.Range(0, count).Reverse().Select(static number => $"{number},{PastMs + number},k");

        var result = await ImportAsync([.. rows, $"plain,{PastMs},"]);

        Assert.Equal(count + 1, (int)JsonNode.Parse(result.Output)!["created"]!);
        Assert.Equal(["{k}0"], await HoldersAsync());
    }

    [Fact]
    public async Task A_replaced_job_is_not_overtaken_by_a_later_new_one()
    {
        await Tm.OutputAsync($"route set {Db} hook --pull");
        await Tm.OutputAsync($"job create {Db} c --id old --lane k --route hook --in 1h");

        AssertDone(await ImportAsync([$"new,{PastMs + 1},k", $"old,{PastMs},k"], "--replace"));

        Assert.Equal(["{k}old"], await HoldersAsync());
    }

    [Fact]
    public async Task Of_two_rows_with_one_id_the_later_one_fails_even_if_it_is_due_earlier()
    {
        await Tm.OutputAsync($"route set {Db} hook --pull");

        var result = await ImportAsync([$"a,{PastMs + 1},k", $"a,{PastMs},k"], "--on-error skip");

        AssertRefused("line 3", result);
        Assert.Equal([$"{PastMs + 1}"], await ListAsync($"job list {Db} c", "trigger_time"));
    }

    [Theory]
    [InlineData("delay_ms\n3600000")]
    [InlineData("""{"delay_ms":3600000}""")]
    public async Task A_column_option_without_an_effect_is_named(string file)
    {
        await CreateRouteAsync();

        var result = await RunAsync($"job import {Db} c --route hook --column Order=id", file);

        AssertRefused("--column is ignored for 'Order'", result, status: 0);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    [InlineData(1_000)]
    public void The_sorter_merges_its_runs_and_keeps_the_order_of_equal_keys(int count)
    {
        var random = new Random(count);
        var entries = Enumerable.Range(0, count).Select(number => (
            Key: random.NextInt64(-20, 20),
            Entry: new Entry($"line {number}", new() { ["meta"] = new string('é', random.Next(2_000)) + "😀" })))
            .ToList();
        using var sorter = new EntrySorter(runEntriesMax: 7);

        entries.ForEach(one => sorter.Add(one.Key, one.Entry));

        Assert.Equal(
            entries.OrderBy(static one => one.Key).Select(static one => TextOf(one.Entry)),
            sorter.Read().Select(TextOf));
    }

    private static string TextOf(Entry entry) => entry.Place + entry.Fields["meta"];

    private Task<TmResult> ImportAsync(string[] rows, string options = "") => RunAsync(
        $"job import {Db} c --route hook -o json {options}", string.Join('\n', ["id,trigger_time,lane", .. rows]));

    private async Task<IEnumerable<string>> HoldersAsync() =>
        (await ListAsync($"job search {Db} --id-prefix {{k}}", "id", "waits_in_lane"))
            .Where(static line => !line.EndsWith("True", StringComparison.Ordinal))
            .Select(static line => line.Split(' ')[0]);
}
