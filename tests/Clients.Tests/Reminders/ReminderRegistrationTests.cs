using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Reminders;

public sealed class ReminderRegistrationTests : TwoSiloTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(3_600)]
    public async Task A_reminder_that_is_registered_200_times_in_a_loop_ticks_once(int dueSeconds)
    {
        await StartAsync();

        for (var round = 1; round <= 200; round++)
        {
            await Shop.Bell("a").SetAsync("x", dueSeconds * Second, (2 * Hour) + (round * Second));
            Server.Time.Advance(Second / 1_000);
        }

        await Server.AdvanceAsync(Hour);
        Assert.Equal((2 * Hour) + (200 * Second), Assert.Single(Shop.Ticks).Status.Period);
        await Shop.Bell("a").ClearAsync((await Shop.Bell("a").GetAsync("x"))!);
        Assert.Empty(await Shop.Bell("a").ListAsync());
    }

    [Fact]
    public async Task A_grain_that_registers_for_now_at_each_activation_and_then_deactivates_does_not_loop()
    {
        await StartAsync();
        await Shop.Services.GetRequiredService<IGrainFactory>().GetGrain<ISleeperGrain>("a").WakeAsync();
        await Server.AdvanceAsync(SleeperGrain.Period / 2);
        Assert.Equal(["a: x", "a: y"], Shop.Ticks.Texts.Order(StringComparer.Ordinal));
        var first = Shop.Ticks.First().Status.FirstTickTime;

        await Server.AdvanceAsync(SleeperGrain.Period);

        Assert.Equal(["a: x", "a: x", "a: y", "a: y"], Shop.Ticks.Texts.Order(StringComparer.Ordinal));
        Assert.All(Shop.Ticks, tick => Assert.Equal(first, tick.Status.FirstTickTime));
    }

    [Fact]
    public async Task A_tick_that_registers_a_reminder_for_now_causes_another_tick_at_once()
    {
        await StartAsync();
        await Shop.Bell("a").SetAsync("x", Hour, 9 * Hour);
        Shop.Ticks.During = () => Shop.Ticks.Count == 1
            ? Shop.Registry.RegisterOrUpdateReminder(BellService.IdOf("a"), "y", TimeSpan.Zero, 9 * Hour)
            : Task.CompletedTask;

        await Server.AdvanceAsync(Hour + Second);

        Assert.Equal(["a: x", "a: y"], Shop.Ticks.Texts);
    }

    [Fact]
    public async Task A_reminder_that_is_removed_at_the_instant_of_its_registration_for_now_does_not_tick()
    {
        await StartAsync();

        await Shop.Bell("a").ClearAsync(await Shop.Bell("a").SetAsync("x", TimeSpan.Zero, Hour));
        await Server.AdvanceAsync(Hour);

        Assert.Empty(Shop.Ticks);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(7_200)]
    public async Task A_paused_reminder_can_be_registered_again_and_stays_paused(int dueSeconds)
    {
        await StartAsync();
        await Shop.Bell("a").SetAsync("x", Hour, Hour);
        await Schedules.PauseAsync("bell:a:x");

        await Shop.Bell("a").SetAsync("x", dueSeconds * Second, Hour);
        await Server.AdvanceAsync(3 * Hour);

        Assert.Empty(Shop.Ticks);
        Assert.Equal(ScheduleState.Paused, (await Schedules.GetAsync("bell:a:x"))!.State);
    }

    [Fact]
    public async Task A_handle_removes_a_reminder_that_an_operator_has_paused()
    {
        await StartAsync();
        var handle = await Shop.Bell("a").SetAsync("x", Hour, Hour);
        await Schedules.PauseAsync("bell:a:x");

        await Shop.Bell("a").ClearAsync(handle);

        Assert.Empty(await Shop.Bell("a").ListAsync());
    }

    [Fact]
    public async Task Each_call_makes_one_request_and_a_prompt_tick_reads_nothing()
    {
        await StartAsync();
        var (grain, registry) = (BellService.IdOf("a"), Shop.Registry);

        // Until the search for reminders of 0.2.0 has ended, each call looks for its own.
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        while (await RequestsOfAsync(() => registry.GetReminder(grain, "x")) != "GET")
        {
            patience.Token.ThrowIfCancellationRequested();
        }

        IGrainReminder? handle = null;
        Assert.Equal("PUT", await RequestsOfAsync(() => registry.RegisterOrUpdateReminder(grain, "x", Hour, Hour)));
        Assert.Equal("", await RequestsOfAsync(() => Server.AdvanceAsync(2 * Hour)));
        Assert.Equal("PUT", await RequestsOfAsync(async () =>
            handle = await registry.RegisterOrUpdateReminder(grain, "x", Hour, Hour)));
        Assert.Equal("GET", await RequestsOfAsync(() => registry.GetReminders(grain)));
        Assert.Equal("DELETE", await RequestsOfAsync(() => registry.UnregisterReminder(grain, handle!)));
        Assert.Equal(2, Shop.Ticks.Count);
        Assert.Null(await Schedules.GetAsync("bell:a:x"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_application_may_declare_the_route_itself_before_or_after_the_provider(bool isBefore)
    {
        await StartAsync(silo =>
        {
            _ = isBefore ? silo : silo.UseTimeMachineReminders();
            silo.Services.AddTimeMachine(static _ => { })
                .AddRoute("reminders", RouteSpec.ForWorkers with { AttemptsMax = 7 });
            _ = isBefore ? silo.UseTimeMachineReminders() : silo;
        });

        await Shop.Bell("a").SetAsync("x", Hour, Hour);
        await Server.AdvanceAsync(Hour);

        Assert.Single(Shop.Ticks);
        Assert.Equal(7, (await Server.Client.Routes().GetAsync("reminders"))!.Spec.AttemptsMax);
    }

    [Fact]
    public async Task The_overloads_of_the_newest_Orleans_get_their_tokens()
    {
        await StartAsync();
        var (grain, registry) = (GrainId.Create("token", "a"), Shop.Registry);
        var canceled = new CancellationToken(canceled: true);
        var handle = await registry.RegisterOrUpdateReminder(grain, "x", Hour, Hour);

        Func<Task>[] calls =
        [
            () => registry.RegisterOrUpdateReminder(grain, "y", Hour, Hour, canceled),
            () => registry.UnregisterReminder(grain, handle, canceled),
            () => registry.GetReminder(grain, "x", canceled),
            () => registry.GetReminders(grain, canceled),
        ];
        await Assert.AllAsync(calls, Assert.ThrowsAnyAsync<OperationCanceledException>);
        await Server.AdvanceAsync(Hour);

        Assert.Equal(["x, cancellable: True"], Shop.Ticks.Texts);
    }
}
