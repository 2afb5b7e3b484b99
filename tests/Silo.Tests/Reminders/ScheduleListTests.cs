using System.Text.Json;
using TimeMachine.Client;
using TimeMachine.Silo.Tests.Cli.Files;
using TimeMachine.Silo.Tests.Documents;

namespace TimeMachine.Silo.Tests.Reminders;

public sealed class ScheduleListTests : FileTests
{
    private const string Reminders = "orleans-reminders:shop";
    private const string Older = "reminders-0123456789abcdef0123456789abcdef";

    private readonly Uri _url;

    public ScheduleListTests(TutorialNode node)
        : base(node) => _url = node.Url;

    [Fact]
    public async Task The_table_of_tm_leaves_reminders_out_and_a_search_finds_them_by_grain_or_name()
    {
        using var client = await ConnectAsync();
        await PutAsync(client, "reminders-daily", "report");
        await PutAsync(client, Reminders, "order:42:pay", """{"reminder":{"grain":"order/42","name":"pay"}}""");
        await PutAsync(client, Older, "abcdef", """{"grain":"order/7","name":"Renew"}""");

        var table = await Tm.RunAsync($"schedule list {Db} --columns id");

        Assert.Equal(["ID", "report"], table.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.Contains("Add --reminders", table.Errors, StringComparison.Ordinal);
        Assert.Equal(["abcdef", "order:42:pay", "report"], await ListAsync($"schedule list {Db}", "id"));
        Assert.Equal(["abcdef", "order:42:pay"], await ListAsync($"schedule list {Db} --reminders", "id"));
        Assert.Equal(["order:42:pay"], await ListAsync($"schedule list {Db} --search order/42", "id"));
        Assert.Equal(["abcdef"], await ListAsync($"schedule list {Db} --search renew", "id"));
        AssertRefused("id_prefix", await Tm.RunAsync($"schedule list {Db} --id-prefix {new string('x', 201)}"));
    }

    [Fact]
    public async Task The_prefixes_of_a_list_select_exactly_their_schedules_with_any_size_of_page()
    {
        using var client = await ConnectAsync();
        string[] collections = ["a", "b", "b1", "c"];
        string[] ids = ["é", "ê", "j", "k", "l", .. Enumerable.Range(0, 60).Select(static n => $"{"ikm"[n % 3]}{n}")];
        var all = collections.SelectMany(collection => ids.Select(id => (Collection: collection, Id: id))).ToList();
        await Task.WhenAll(all.Select(one => PutAsync(client, one.Collection, one.Id)));

        foreach (var limit in (int[])[3, 1_000])
        {
            foreach (var prefix in (string[])["k", "k1", "é", "z", "."])
            {
                var wanted = all.FindAll(one => one.Id.StartsWith(prefix, StringComparison.Ordinal));
                var query = $"?limit={limit}&id_prefix={Uri.EscapeDataString(prefix)}";
                await AssertListAsync(client, query, wanted);
                await AssertListAsync(client, "/b" + query, wanted.Where(static one => one.Collection == "b"));
                await AssertListAsync(
                    client, query + "&skip_collection_prefix=b", wanted.Where(static one => one.Collection[0] != 'b'));
            }

            await AssertListAsync(
                client, $"?limit={limit}&skip_collection_prefix=b", all.Where(static one => one.Collection[0] != 'b'));
        }
    }

    private static Task<Schedule> PutAsync(TimeMachineClient client, string collection, string id, string meta = "1") =>
        client.Schedules(collection).PutAsync(
            new ScheduleSpec { Id = id, Route = "hook", Meta = meta, Every = TimeSpan.FromDays(9) },
            cancellationToken: TestContext.Current.CancellationToken);

    private async Task<TimeMachineClient> ConnectAsync()
    {
        await CreateRouteAsync();
        return new TimeMachineClient(new TimeMachineOptions { Urls = { $"{_url}" }, Database = Db });
    }

    private async Task AssertListAsync(
        TimeMachineClient client, string target, IEnumerable<(string Collection, string Id)> expected)
    {
        List<string> found = [];
        for (var next = target; next is not null;)
        {
            var request = new RestRequest(HttpMethod.Get, $"/schedule/{Db}{next}");
            var page = JsonElement.Parse((await client.SendAsync(request, TestContext.Current.CancellationToken)).Body);
            found.AddRange(page.GetProperty("schedules").EnumerateArray()
                .Select(static one => $"{one.GetProperty("collection")}/{one.GetProperty("id")}"));
            next = page.GetProperty("cursor").GetString() is { } cursor ? $"{target}&cursor={cursor}" : null;
        }

        Assert.Equal(
            expected.Select(static one => $"{one.Collection}/{one.Id}").Order(StringComparer.Ordinal),
            found.Order(StringComparer.Ordinal));
    }
}
