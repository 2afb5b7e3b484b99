using System.Text.Json.Nodes;

namespace TimeMachine.Clients.Tests.Testing;

public sealed class ActivityTests : IAsyncLifetime
{
    private TimeMachineTestServer _cluster = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TimeMachineTestServer.StartAsync();
        await _cluster.Client.Routes().PutAsync("hook", new RouteSpec { WebhookUrl = "https://shop.example/hook" });
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_route_is_shown_as_held_until_its_recipient_accepts_jobs_again()
    {
        _cluster.RespondWith(HttpStatusCode.ServiceUnavailable);
        await _cluster.Client.Jobs("timers").CreateManyAsync(Enumerable.Range(0, 20).Select(i => Job($"{i}")));
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(5));
        var failing = await ReadRouteAsync();

        _cluster.RespondWith(HttpStatusCode.OK);
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(10));

        var working = await ReadRouteAsync();
        Assert.Equal((true, 503), ((bool)failing["held"]!, (int)failing["last_error"]!["status"]!));
        Assert.Equal((false, 20), ((bool)working["held"]!, (int)working["succeeded"]!));
        Assert.Equal(_cluster.Deliveries.Count - 20, (int)working["failed"]!);
    }

    [Fact]
    public async Task Expired_jobs_are_counted_for_an_hour_even_if_they_are_no_longer_stored()
    {
        var timers = _cluster.Client.Jobs("timers");
        await _cluster.Client.Routes().PauseAsync("hook");
        await timers.CreateAsync(Job("cancelled"));
        await timers.CancelAsync("cancelled");
        for (var i = 0; i < 3; i++)
        {
            await timers.PutAsync(Job("same") with { ExpireAfter = TimeSpan.FromSeconds(5) });
            await _cluster.AdvanceAsync(TimeSpan.FromMinutes(2));
        }

        await _cluster.Client.SendAsync(
            new RestRequest(HttpMethod.Post, "/operation/default", """{"action":"delete","all":true}"""));
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        var inTheHour = await ReadAsync("/activity/default");
        var ofAnother = await ReadAsync("/activity/other");
        await _cluster.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.Equal(3, (int)inTheHour["expired"]!);
        Assert.Equal(0, (int)ofAnother["expired"]!);
        Assert.Equal(0, (int)(await ReadAsync("/activity/default"))["expired"]!);
    }

    [Fact]
    public async Task Events_can_be_read_for_five_minutes_and_are_then_a_gap()
    {
        var cursor = "?cursor=" + (await ReadAsync("/event/default"))["cursor"];
        await _cluster.Client.Jobs("timers").CreateAsync(Job("a"));

        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(5));
        var inTime = await ReadAsync("/event/default" + cursor);
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        var tooLate = await ReadAsync("/event/default" + cursor);

        var states = inTime["events"]!.AsArray().Select(change => (string?)change!["state"]);
        Assert.Equal(["scheduled", "claimed", "delivered"], states);
        Assert.Equal((false, true), ((bool)inTime["gap"]!, (bool)tooLate["gap"]!));
        Assert.False((bool)(await ReadAsync($"/event/default?cursor={inTime["cursor"]}"))["gap"]!);
    }

    [Fact]
    public async Task A_filtered_stream_shows_a_job_that_a_bulk_operation_deletes()
    {
        const string jobs = """
            [{"id":"a-1","delay_ms":9000,"route":"hook","meta":1,"tags":{"customer":"7"}},
             {"id":"a-2","delay_ms":9000,"route":"hook","meta":1,"tags":{"customer":"8"}},
             {"id":"b-1","delay_ms":9000,"route":"hook","meta":1,"tags":{"customer":"7"}}]
            """;
        var cursor = (await ReadAsync("/event/default"))["cursor"];
        await _cluster.Client.SendAsync(new RestRequest(HttpMethod.Post, "/job/default/timers/batch", jobs));

        await _cluster.Client.SendAsync(
            new RestRequest(HttpMethod.Post, "/operation/default", """{"action":"delete","all":true}"""));
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(2));

        var page = await ReadAsync($"/event/default?id_prefix=a-&tags=customer=7&cursor={cursor}");
        var events = page["events"]!.AsArray().Select(change => $"{change!["id"]} {change["deleted"]}");
        Assert.Equal(["a-1 ", "a-1 true"], events);
    }

    private static JobSpec Job(string id) => new() { Id = id, Route = "hook", Delay = TimeSpan.Zero, Meta = "1" };

    private async Task<JsonNode> ReadRouteAsync() => (await ReadAsync("/activity/default"))["routes"]![0]!;

    private async Task<JsonNode> ReadAsync(string path) =>
        JsonNode.Parse((await _cluster.Client.SendAsync(new RestRequest(HttpMethod.Get, path))).Body)!;
}
