using System.Net;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Operations;

public sealed class UndecidedListTests
{
    [Fact]
    public async Task Only_databases_with_dead_or_unknown_jobs_are_listed_page_by_page()
    {
        await using var host = await ApiHost.StartEmptyAsync();
        (string Db, int DueCount)[] databases = [("a", 0), ("b", 2), ("b1", 0), ("b2", 0), ("c", 1), ("d", 0)];
        foreach (var (db, dueCount) in databases)
        {
            await host.SendAsync("PUT", $"/route/{db}/r", """{"webhook_url":"https://a.example","attempts_max":1}""");
            foreach (var delayMs in Enumerable.Repeat(0, dueCount).Append(3_600_000))
            {
                await host.SendAsync("POST", $"/job/{db}/c", $$"""{"route":"r","delay_ms":{{delayMs}},"meta":1}""");
            }
        }

        await host.Cluster.AdvanceAsync(TimeSpan.FromSeconds(1), HttpStatusCode.InternalServerError);

        var listed = new List<string>();
        for (var cursor = ""; cursor is not null;)
        {
            var page = (await host.SendAsync("GET", "/database?undecided=true&limit=1" + cursor)).Json;
            listed.AddRange(page["databases"]!.AsArray().Select(static one => $"{one!["db"]} {one["usage"]!["dead"]}"));
            cursor = (string?)page["cursor"] is { } next ? "&cursor=" + next : null;
        }

        Assert.Equal(["b 2", "c 1"], listed);
    }
}
