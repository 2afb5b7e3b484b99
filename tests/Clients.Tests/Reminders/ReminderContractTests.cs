using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Reminders;

public sealed class ReminderContractTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    /// <summary>Orleans' newest provider is the reference. Its oldest one sometimes repeats a tick.</summary>
    public static TheoryData<bool> Providers =>
#if OLDEST_ORLEANS
        [true];
#else
        [false, true];
#endif

    [Theory]
    [MemberData(nameof(Providers))]
    public async Task With_both_providers_only_the_current_handle_unregisters(bool isOurs)
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await StartAsync(server, isOurs);
        var outdated = await shop.Bell("a").SetAsync("x", Hour, Hour);
        var current = await shop.Bell("a").SetAsync("x", 2 * Hour, Hour);

        await Assert.ThrowsAsync<ReminderException>(() => shop.Bell("a").ClearAsync(outdated));
        Assert.Equal(["x"], await shop.Bell("a").ListAsync());

        await shop.Bell("another").ClearAsync(current);
        await shop.Bell("a").ClearAsync(outdated);
        Assert.Empty(await shop.Bell("a").ListAsync());
    }

    [Theory]
    [MemberData(nameof(Providers))]
    public async Task With_both_providers_the_longest_period_ticks_once(bool isOurs)
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await StartAsync(server, isOurs);
        var bell = shop.Bell("a");
        var due = TimeSpan.FromSeconds(47);
        var ticked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        shop.Ticks.During = () => Task.FromResult(ticked.TrySetResult());
        await bell.SetAsync("once", due, TimeSpan.MaxValue);
        await bell.SetAsync("never", TimeSpan.FromDays(365_000), Hour);
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => bell.SetAsync("no", TimeSpan.MaxValue, Hour));

        // Orleans sets its timers in the background, and skips a tick whose time has passed by then.
        if (!isOurs)
        {
            await shop.Clock.WaitForTimerAsync(due);
        }

        await server.AdvanceAsync(due);
        await ticked.Task.WaitAsync(TimeSpan.FromMinutes(5));
        Assert.Equal(["never", "once"], await bell.ListAsync());

        await server.AdvanceAsync(3 * Hour);
        Assert.Equal(TimeSpan.MaxValue, Assert.Single(shop.Ticks).Status.Period);
    }

    [Theory]
    [MemberData(nameof(Providers))]
    public async Task With_both_providers_a_predicate_lets_a_tick_into_a_busy_grain(bool isOurs)
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await StartAsync(server, isOurs);
        var due = TimeSpan.FromSeconds(47);
        var registered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        shop.Ticks.During = () => Task.FromResult(registered.TrySetResult());
        var busy = shop.Services.GetRequiredService<IGrainFactory>().GetGrain<ITowerGrain>("a").WaitForTickAsync(due);
        await registered.Task.WaitAsync(TimeSpan.FromMinutes(5));
        if (!isOurs)
        {
            await shop.Clock.WaitForTimerAsync(due);
        }

        await server.AdvanceAsync(due);

        await busy;
        Assert.Equal(["a: noon"], shop.Ticks.Texts);
    }

    [Fact]
    public async Task A_tick_that_outlasts_the_response_timeout_runs_once()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await BellService.StartAsync(server);
        await shop.Bell("a").SetAsync("slow", Hour, 24 * Hour);

        // The grain is busy with its tick, so a later call of it times out.
        shop.Ticks.During = () => Assert.ThrowsAsync<TimeoutException>(() => Task.Run(shop.Bell("a").ListAsync));
        SetResponseTimeout(shop, TimeSpan.FromSeconds(1));
        await server.AdvanceAsync(Hour + TimeSpan.FromSeconds(10));
        SetResponseTimeout(shop, Hour);

        Assert.Equal(["a: slow"], shop.Ticks.Texts);
        var schedule = await server.Client.Schedules("orleans-reminders:shop").GetAsync("bell:a:slow");
        Assert.Equal(JobState.Succeeded, Assert.Single(schedule!.FinishedJobs).State);
    }

    [Fact]
    public async Task A_reminder_has_a_readable_id_and_tags_in_the_collection_of_its_service()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await BellService.StartAsync(server);

        await shop.Bell("order-42").SetAsync("payment due", Hour, Hour);
        await shop.Bell("a/b").SetAsync("x,y", Hour, Hour);

        var all = await server.Client.Schedules("orleans-reminders:shop").ListAsync().OrderBy(one => one.Id)
            .ToListAsync();
        Assert.Equal(
            ["bell:a_b~c14cddc033f64b9dea80ea67:x_y~968e772cf168b7f17f3fbd00", "bell:order-42:payment due"],
            all.Select(one => one.Id));
        Assert.Equal(
            new Dictionary<string, string> { ["grain"] = "bell/a/b", ["reminder"] = "x_y~968e772cf168b7f17f3fbd00" },
            all[0].Tags);
    }

    [Fact]
    public async Task Similar_and_unusual_names_stay_apart()
    {
        string[] texts = ["a", "a:", "a:a", "a_a", "{a}", "..", "é😀\n", new('x', 300), new('x', 301)];
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await BellService.StartAsync(server);

        await Task.WhenAll(texts.SelectMany(key => texts.Select(name => shop.Bell(key).SetAsync(name, Hour, Hour))));

        foreach (var key in texts)
        {
            Assert.Equal(texts.Order(StringComparer.Ordinal), await shop.Bell(key).ListAsync());
        }
    }

    [Fact]
    public async Task Two_services_on_one_route_neither_find_nor_take_each_others_reminders()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await BellService.StartAsync(server, "shop");
        await using var bank = await BellService.StartAsync(server, "bank");
        await shop.Bell("a").SetAsync("x", Hour, Hour);

        // The test server runs the worker that was connected last.
        await server.AdvanceAsync(Hour + (Hour / 60));
        await server.ConnectWorkersAsync(shop.Services);
        await server.AdvanceAsync(Hour / 2);

        Assert.Null(await bank.Bell("a").GetAsync("x"));
        Assert.Empty(await bank.Bell("a").ListAsync());
        Assert.Empty(bank.Ticks);
        Assert.Equal(["a: x"], shop.Ticks.Texts);
    }

    /// <summary>Orleans' public option would also limit the calls of the silo's start.</summary>
    private static void SetResponseTimeout(BellService shop, TimeSpan timeout)
    {
        var runtime = Type.GetType("Orleans.Runtime.IRuntimeClient, Orleans.Core", throwOnError: true)!;
        runtime.GetMethod("SetResponseTimeout")!.Invoke(shop.Services.GetRequiredService(runtime), [timeout]);
    }

    private static Task<BellService> StartAsync(TimeMachineTestServer server, bool isOurs) => BellService.StartAsync(
        server, "shop", silo => _ = isOurs ? silo.UseTimeMachineReminders() : silo.UseInMemoryReminderService());
}
