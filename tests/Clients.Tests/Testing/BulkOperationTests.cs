namespace TimeMachine.Clients.Tests.Testing;

public sealed class BulkOperationTests
{
    [Fact]
    public async Task Tagged_jobs_that_an_operation_has_moved_are_sent_at_their_new_time()
    {
        const string Move = """{"action":"move","filter":{"tags":{"customer":"1"}},"by_ms":-3000000}""";
        await using var cluster = await TimeMachineTestServer.StartAsync();
        await cluster.Client.Routes().PutAsync("hook", new RouteSpec { WebhookUrl = "https://shop.example/hook" });
        var jobs = cluster.Client.Jobs("timers");

        // The operation needs more than one step for these.
        await jobs.CreateManyAsync(Enumerable.Range(0, 300).Select(number => new JobSpec
        {
            Id = $"{number}",
            Route = "hook",
            Delay = TimeSpan.FromHours(1),
            Meta = "1",
            Tags = new Dictionary<string, string> { ["customer"] = $"{number % 2}" },
        }));
        await cluster.Client.SendAsync(new RestRequest(HttpMethod.Post, "/operation/default", Move));
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(11));

        var (moved, other) = ((await jobs.GetAsync("1"))!, (await jobs.GetAsync("2"))!);
        Assert.Equal(150, cluster.Deliveries.Count);
        Assert.Equal(("1", moved.TriggerTime), (moved.Tags!["customer"], moved.FinishedAt));
        Assert.Equal((JobState.Scheduled, null), (other.State, other.FinishedAt));
    }
}
