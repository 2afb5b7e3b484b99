namespace TimeMachine.Clients.Tests.Client;

/// <summary>The responses that a key without the scope <c>read</c> gets.</summary>
public sealed class ReducedResponseTests
{
    [Fact]
    public async Task A_pause_has_its_state_and_version_and_no_definition()
    {
        using var client = ClientOf("""{"id":"a","db":"shop","collection":"c","state":"paused","version":7}""");

        var paused = await client.Schedules("c").PauseAsync("a");

        Assert.Equal(("a", ScheduleState.Paused, 7, ""), (paused.Id, paused.State, paused.Version, paused.Meta));
    }

    [Fact]
    public async Task A_backfill_has_only_the_number_of_created_jobs()
    {
        using var client = ClientOf("""{"status":"ok","created_count":2}""");

        var result = await client.Schedules("c").BackfillAsync("a", DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch);

        Assert.Equal(new BackfillResult(2, -1), result);
    }

    [Fact]
    public async Task A_change_of_a_lane_has_only_its_limits()
    {
        using var client = ClientOf("""{"collection":"c","key":"k","concurrency":4,"gap_ms":0,"fixed_limits":true}""");

        var lane = await client.Jobs("c").SetLaneLimitsAsync(new JobLane("k") { Concurrency = 4 });

        Assert.Equal(new WaitingLane("c", "k", 4, TimeSpan.Zero, 0, 0) { HasFixedLimits = true }, lane);
    }

    private static TimeMachineClient ClientOf(string body) =>
        new(new TimeMachineOptions { Urls = { "http://127.0.0.1:1" }, Handler = new Fixed(body) });

    private sealed class Fixed(string body) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken token) =>
            Task.FromResult(new HttpResponseMessage { Content = new StringContent(body) });
    }
}
