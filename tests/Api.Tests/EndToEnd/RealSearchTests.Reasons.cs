using System.Text.Json.Nodes;

namespace TimeMachine.Api.Tests.EndToEnd;

/// <content>Dead jobs by reason.</content>
public sealed partial class RealSearchTests
{
    private static readonly string[] Causes =
    [
        "\"error_type\":\"NotFound\",\"error\":\"order ID not found\\nat line ID\"",
        "\"error_type\":\"Timeout\",\"error\":\"no response from 10.0.0.ID:5432\"",
        "\"error\":\"the card of a+b&c #ID is blocked, 100%\"",
        "\"error_type\":\"NotFound\"",
    ];

    [Fact]
    public async Task Dead_jobs_with_four_causes_form_four_groups_of_which_one_is_redriven()
    {
        await KillJobsAsync("causes", count: 99, static id => Causes[id < 40 ? 0 : id < 70 ? 1 : id < 90 ? 2 : 3]);
        const string Blocked = "worker: the card of a+b&c #* is blocked, *%";
        var query = $"reason={Uri.EscapeDataString(Blocked)}";

        var before = await cluster.GetAsync("/count/causes/reasons");
        var found = await cluster.ListAsync($"/job/causes?{query}&limit=7", "jobs");
        var count = await cluster.GetAsync($"/count/causes?{query}&id_prefix=7");
        var operation = await cluster.OkAsync(
            "POST", "/operation/causes", $$$"""{"action":"redrive","filter":{"reason":"{{{Blocked}}}"}}""");
        while ((string?)operation["state"] == "running")
        {
            operation = await cluster.GetAsync($"/operation/causes/{operation["id"]}");
        }

        string[] others = ["40 NotFound: order * not found", "30 Timeout: no response from *", "9 NotFound"];
        Assert.Equal([.. others[..2], $"20 {Blocked}", others[2]], GroupsOf(before));
        Assert.Equal((0, true), ((int)before["other"]!, (bool)before["exact"]!));
        Assert.Equal(Enumerable.Repeat(Blocked, 20), found.Select(static job => (string?)job["reason"]));
        Assert.Equal(10, (int)count["total"]!);
        Assert.Equal((20, Blocked), ((int)operation["changed"]!, (string?)operation["filter"]!["reason"]));
        Assert.Equal(others, GroupsOf(await cluster.GetAsync("/count/causes/reasons")));
        Assert.Null((await cluster.GetAsync("/job/causes/c/70"))["reason"]);
    }

    private static IEnumerable<string> GroupsOf(JsonNode counts) =>
        counts["reasons"]!.AsArray().Select(static group => $"{group!["total"]} {group["reason"]}");

    /// <summary>Creates jobs whose ids are numbers, and settles each as dead with the given fields.</summary>
    private async Task KillJobsAsync(string db, int count, Func<int, string> fieldsOf)
    {
        // This is repeated until the cluster has reached the feature level.
        await cluster.GetAsync($"/count/{db}/reasons");
        await cluster.OkAsync("PUT", $"/route/{db}/work", """{"type":"pull","lease_ms":600000}""");
        await Task.WhenAll(Enumerable.Range(0, count).Select(id =>
            cluster.OkAsync("PUT", $"/job/{db}/c/{id}", $$"""{"route":"work","delay_ms":0,"meta":{{id}}}""")));
        while ((int)(await cluster.GetAsync($"/count/{db}"))["states"]!["dead"]! < count)
        {
            var pull = await cluster.SendAsync("POST", $"/route/{db}/work/pull", """{"max":100}""");
            var reports = pull.Json["jobs"]!.AsArray().Select(job =>
                $$"""{"lease":"{{job!["lease"]}}","outcome":"dead",{{FieldsOf((int)job["meta"]!)}}}""").ToList();
            if (reports.Count > 0)
            {
                var body = $$"""{"jobs":[{{string.Join(',', reports)}}]}""";
                await cluster.SendAsync("POST", $"/route/{db}/work/settle", body);
            }
        }

        string FieldsOf(int id) => fieldsOf(id).Replace("ID", $"{id}", StringComparison.Ordinal);
    }
}
