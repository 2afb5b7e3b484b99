namespace TimeMachine.Clients.Tests.Client;

/// <summary>Each test begins with a timer that has no room for another idempotency key.</summary>
public sealed class TimerTests : IAsyncLifetime
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly JobSpec Timer = new() { Id = "a", Route = "hook", Meta = "1", Delay = Second };
    private readonly FaultyNetwork _network = new();
    private readonly ScriptedNodes _clock = new();
    private TimeMachineTestServer _cluster = null!;
    private TimeMachineClient _client = null!;

    private JobsClient Jobs => _client.Jobs("timers");

    private JobsClient OtherCaller => _cluster.Client.Jobs("timers");

    public async ValueTask InitializeAsync()
    {
        _cluster = await TimeMachineTestServer.StartAsync();
        _client = new(new()
        {
            Urls = { _cluster.Url },
            Handler = _network,
            RetryClock = _clock.Time,
            RetryFor = TimeSpan.FromMinutes(2),
            TryTimeout = TimeSpan.FromHours(1),
        });
        await _client.Routes().PutAsync("hook", new RouteSpec { WebhookUrl = "https://shop.example/hook" });
        for (var i = 0; i < 64; i++)
        {
            await Jobs.SetAsync(Timer);
        }
    }

    public ValueTask DisposeAsync()
    {
        _client.Dispose();
        _network.Dispose();
        _clock.Dispose();
        return _cluster.DisposeAsync();
    }

    [Fact]
    public async Task A_timer_is_postponed_twice_a_second_without_a_pause_and_can_then_be_cancelled()
    {
        for (var i = 0; i < 150; i++)
        {
            await (i % 2 == 0 ? Jobs.MoveAsync("a", Second) : (Task)Jobs.SetAsync(Timer));
            await _cluster.AdvanceAsync(Second / 2);
        }

        Assert.Equal(CancelOutcome.Won, await Jobs.CancelAsync("a"));
        Assert.Empty(_cluster.Deliveries);
        Assert.Equal(_clock.Time.Start, _clock.Time.GetUtcNow());
    }

    [Fact]
    public async Task A_schedule_is_put_paused_and_deleted_more_often_than_it_remembers_keys()
    {
        var schedules = _client.Schedules("timers");
        var schedule = new ScheduleSpec { Id = "s", Route = "hook", Meta = "1" };
        for (var i = 1; i <= 80; i++)
        {
            var stored = await schedules.PutAsync(schedule with { Every = i * Second });
            Assert.Equal((i * Second, ScheduleState.Active), (stored.Every, stored.State));
            Assert.Equal(ScheduleState.Paused, (await schedules.PauseAsync("s")).State);
            Assert.True(await schedules.DeleteAsync("s"));
        }

        Assert.Equal(_clock.Time.Start, _clock.Time.GetUtcNow());
    }

    [Fact]
    public async Task Concurrent_callers_and_more_cancels_than_the_reserve_all_succeed()
    {
        var moves = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => Jobs.MoveAsync("a", Second)));
        Assert.Distinct(moves.Select(move => move.Version));
        for (var i = 0; i < 10; i++)
        {
            Assert.Equal(CancelOutcome.Won, await Jobs.CancelAsync("a"));
            Assert.Equal(SetOutcome.Replaced, await Jobs.SetAsync(Timer));
        }

        Assert.Equal(_cluster.Time.GetUtcNow(), (await Jobs.RunAsync("a")).TriggerTime);
    }

    [Fact]
    public async Task A_lost_request_is_repeated_only_for_a_set_or_with_the_version_of_the_caller()
    {
        _network.Before = AtRequest(2, FaultyNetwork.BreakAsync);
        Assert.Equal(SetOutcome.Replaced, await Jobs.SetAsync(Timer));

        var own = new ChangeOptions { IfVersion = (await Jobs.GetAsync("a"))!.Version };
        _network.Before = AtRequest(2, FaultyNetwork.BreakAsync);
        Assert.NotEqual(own.IfVersion, (await Jobs.MoveAsync("a", Second, own)).Version);

        _network.Before = AtRequest(2, FaultyNetwork.BreakAsync);
        var failure = await Assert.ThrowsAsync<TimeMachineException>(() => Jobs.PutAsync(Timer));
        Assert.True(failure.Error.MayHaveTakenEffect);
    }

    [Fact]
    public async Task A_plain_move_is_refused_if_an_attempt_fails_between_its_requests()
    {
        _cluster.RespondWith(HttpStatusCode.InternalServerError);
        _network.Before = AtRequest(2, () => _cluster.AdvanceAsync(2 * Second));

        var failure = await Assert.ThrowsAsync<TimeMachineException>(() => Jobs.MoveAsync("a", Second));

        Assert.Equal(("E005", JobState.Retrying), (failure.Code, failure.Error.Details!.State));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_set_whose_response_was_lost_does_not_undo_a_later_cancel(bool isOvertaken)
    {
        _network.Before = AtRequest(2, () => isOvertaken ? OtherCaller.SetAsync(Timer) : Task.CompletedTask);
        _network.After = AtRequest(isOvertaken ? 3 : 2, async () =>
        {
            await OtherCaller.CancelAsync("a");
            await FaultyNetwork.BreakAsync();
        });

        var failure = await Assert.ThrowsAsync<TimeMachineException>(() => Jobs.SetAsync(Timer));

        Assert.Equal((null, true), (failure.Code, failure.Error.MayHaveTakenEffect));
        Assert.Equal(JobState.Cancelled, (await Jobs.GetAsync("a"))!.State);
    }

    [Fact]
    public async Task A_key_stays_if_it_may_have_arrived_or_if_the_caller_has_chosen_it()
    {
        _network.Before = AtRequest(1, FaultyNetwork.BreakAsync);

        var lost = await Assert.ThrowsAsync<TimeMachineException>(() => Jobs.MoveAsync("a", Second));
        var own = await Assert.ThrowsAsync<TimeMachineException>(
            () => Jobs.MoveAsync("a", Second, new() { IdempotencyKey = "mine" }));

        Assert.Equal(("E009", "E009"), (lost.Code, own.Code));
    }

    [Fact]
    public async Task The_version_that_a_caller_requires_still_counts()
    {
        var options = new ChangeOptions { IfVersion = (await Jobs.GetAsync("a"))!.Version };
        _network.Before = AtRequest(2, () => OtherCaller.SetAsync(Timer));

        var failure = await Assert.ThrowsAsync<TimeMachineException>(() => Jobs.MoveAsync("a", Second, options));

        Assert.Equal("E004", failure.Code);
    }

    private static Func<HttpRequestMessage, Task> AtRequest(int number, Func<Task> action) =>
        _ => --number == 0 ? action() : Task.CompletedTask;
}
