using System.Text.Json.Nodes;
using static TimeMachine.Api.Tests.EndToEnd.SearchCluster;

namespace TimeMachine.Api.Tests.EndToEnd;

/// <content>Cancels by a tag that need no stored operation.</content>
public sealed partial class RealSearchTests
{
    private const string OfAda = """{"customer":"ada"}""";
    private const string CancelAda = """{"action":"cancel","filter":{"tags":{"customer":"ada"}}}""";

    [Fact]
    public async Task A_direct_cancel_sends_one_command_for_each_job_and_stores_no_operation()
    {
        await FillForAdaAsync("direct", count: 5);

        var (done, batches) = await CancelDirectlyAsync("direct");

        Assert.Equal(("done", null, (5, 5, 0)), ((string?)done["state"], done["id"], CountsOf(done)));
        Assert.Equal(["0 1 2 3 4"], batches);
        Assert.Equal("other", await cluster.FindAsync("direct", "state=scheduled"));
        Assert.Empty(await OperationsAsync("direct"));
    }

    [Fact]
    public async Task A_direct_cancel_follows_a_job_that_is_moved_meanwhile()
    {
        await FillForAdaAsync("direct-moved", count: 2);

        var (done, batches) = await CancelDirectlyAsync(
            "direct-moved", () => cluster.OkAsync("POST", "/job/direct-moved/c/1/move", """{"delay_ms":9000000}"""));

        Assert.Equal((2, 2, 0), CountsOf(done));
        Assert.Equal(["0 1", "1"], batches);
    }

    [Fact]
    public async Task A_direct_cancel_keeps_a_job_that_dies_meanwhile()
    {
        await FillForAdaAsync("direct-dead", count: 0);
        await cluster.OkAsync("PUT", "/route/direct-dead/gone", """{"type":"pull"}""");
        await cluster.OkAsync(
            "PUT", "/job/direct-dead/c/due", $$"""{"delay_ms":0,"route":"gone","meta":1,"tags":{{OfAda}}}""");

        var (done, _) = await CancelDirectlyAsync("direct-dead", async () =>
        {
            await cluster.SendAsync("DELETE", "/route/direct-dead/gone?force=true");
            using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
            while (await cluster.FindAsync("direct-dead", "state=dead") != "due")
            {
                patience.Token.ThrowIfCancellationRequested();
            }
        });

        Assert.Equal((1, 0, 1), CountsOf(done));
        Assert.Equal("due", await cluster.FindAsync("direct-dead", "state=dead"));
    }

    [Fact]
    public async Task A_direct_cancel_that_ends_as_a_stored_one_says_that_its_counts_are_incomplete()
    {
        await FillForAdaAsync("direct-grown", count: 2);

        var (started, _) = await CancelDirectlyAsync("direct-grown", async () =>
        {
            await cluster.OkAsync("POST", "/job/direct-grown/c/1/move", """{"delay_ms":9000000}""");
            await Task.WhenAll(
                Enumerable.Range(2, 64).Select(i => cluster.PutAsync($"direct-grown/c/{i}", tags: OfAda)));
        });

        Assert.Equal(65, (int)started["expected"]!);
        Assert.StartsWith("The counts may be too low", (string?)started["warning"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_repeat_of_a_direct_cancel_is_stored_and_says_that_its_counts_are_incomplete()
    {
        await FillForAdaAsync("direct-again", count: 2);
        await CancelDirectlyAsync("direct-again");

        var repeat = await cluster.SendAsync(
            "POST", "/operation/direct-again", CancelAda, ("Time-Machine-Direct", "repeat"));

        Assert.Single(await OperationsAsync("direct-again"));
        Assert.StartsWith("The counts may be too low", (string?)repeat.Json["warning"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_direct_cancel_ends_the_holder_of_a_lane_last()
    {
        await cluster.CreateRoutesAsync("direct-lane");
        foreach (var i in Enumerable.Range(0, 3))
        {
            await cluster.OkAsync("POST", "/job/direct-lane/c", $$"""
                {"id":"{k}{{i}}","lane":{"key":"k"},"trigger_time":{{Later + i}},
                 "route":"hook","meta":1,"tags":{{OfAda}}}
                """);
        }

        var (_, batches) = await CancelDirectlyAsync("direct-lane");

        Assert.Equal(["{k}1 {k}2", "{k}0"], batches);
    }

    [Fact]
    public async Task A_cancel_of_many_jobs_is_stored_although_it_may_be_direct()
    {
        await FillForAdaAsync("direct-many", count: 65);

        var (started, batches) = await CancelDirectlyAsync("direct-many");

        Assert.Equal((65, 0), ((int)started["expected"]!, batches.Count));
        Assert.Single(await OperationsAsync("direct-many"));
    }

    [Fact]
    public async Task A_direct_cancel_that_arrives_after_its_repeat_leaves_newer_jobs_alone()
    {
        await FillForAdaAsync("direct-late", count: 0);
        var repeat = await cluster.SendAsync("POST", "/operation/direct-late", CancelAda, ("Idempotency-Key", "ada"));
        await cluster.PutAsync("direct-late/c/new", tags: OfAda);

        var (late, _) = await CancelDirectlyAsync("direct-late");

        Assert.Equal((string?)repeat.Json["id"], (string?)late["id"]);
        Assert.Equal("new other", await cluster.FindAsync("direct-late", "state=scheduled"));
    }

    private async Task FillForAdaAsync(string db, int count)
    {
        await cluster.CreateRoutesAsync(db);
        await cluster.PutAsync($"{db}/c/other", tags: """{"customer":"bob"}""");
        await Task.WhenAll(Enumerable.Range(0, count).Select(i => cluster.PutAsync($"{db}/c/{i}", tags: OfAda)));
    }

    /// <returns>The response, and the ids in each batch of commands.</returns>
    private async Task<(JsonNode Operation, List<string> Batches)> CancelDirectlyAsync(
        string db, Func<Task>? beforeFirstBatch = null)
    {
        var batches = new List<string>();
        cluster.Faults.BeforeBatch = calls =>
        {
            batches.Add(string.Join(' ', calls.Select(call => call.Key.Id).Order(StringComparer.Ordinal)));
            return batches.Count == 1 && beforeFirstBatch is not null ? beforeFirstBatch() : Task.CompletedTask;
        };
        var answer = await cluster.SendAsync(
            "POST", $"/operation/{db}", CancelAda, ("Time-Machine-Direct", "true"), ("Idempotency-Key", "ada"));
        cluster.Faults.BeforeBatch = null;
        return (answer.Json, batches);
    }
}
