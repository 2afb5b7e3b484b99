using System.Collections.Concurrent;
using Orleans.Serialization;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Reminders;

public sealed class OlderReminderTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task A_reminder_of_0_2_0_is_moved_once_and_then_a_call_makes_one_request()
    {
        using var requests = new Requests();
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await StartAsync(server, requests);
        var older = new OlderReminders(server);
        await older.RegisterAsync("a", "x", Hour);
        var paths = new ConcurrentQueue<string>();
        requests.Before = request =>
        {
            paths.Enqueue(request.RequestUri!.AbsolutePath);
            return Task.CompletedTask;
        };

        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        do
        {
            patience.Token.ThrowIfCancellationRequested();
            paths.Clear();
            await shop.Bell("b").GetAsync("x");
        }
        while (paths.Count > 1);

        Assert.Null(await older.FindAsync("a", "x"));
        paths.Clear();
        await shop.Bell("b").SetAsync("x", 9 * Hour, Hour);
        Assert.NotNull(await shop.Bell("a").GetAsync("x"));
        Assert.Equal(["x"], await shop.Bell("a").ListAsync());
        Assert.Equal(3, paths.Count);
        await server.AdvanceAsync(2 * Hour);
        Assert.Equal(["a: x", "a: x"], shop.Ticks.Texts);
    }

    [Fact]
    public async Task While_the_search_fails_a_grain_finds_updates_and_unregisters_its_reminders_of_0_2_0()
    {
        using var requests = new Requests { Before = RefuseSearch };
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await StartAsync(server, requests);
        var older = new OlderReminders(server);
        await Task.WhenAll(((string[])["a", "b", "c"]).Select(key => older.RegisterAsync(key, "x", Hour)));

        Assert.Equal(["x"], await shop.Bell("a").ListAsync());
        await shop.Bell("b").SetAsync("x", 2 * Hour, 2 * Hour);
        await shop.Bell("c").ClearAsync((await shop.Bell("c").GetAsync("x"))!);
        await server.AdvanceAsync(2 * Hour);

        Assert.Equal(["a: x", "a: x", "b: x"], shop.Ticks.Texts.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_tick_that_was_missed_before_the_move_arrives_once()
    {
        using var requests = new Requests { Before = RefuseSearch };
        await using var server = await TimeMachineTestServer.StartAsync();
        await server.Client.Routes().PutAsync("reminders", RouteSpec.ForWorkers);
        await new OlderReminders(server).RegisterAsync("a", "x", Hour);
        await server.AdvanceAsync(1.5 * Hour);
        await using var shop = await StartAsync(server, requests);

        Assert.NotNull(await shop.Bell("a").GetAsync("x"));
        await server.AdvanceAsync(0.25 * Hour);
        Assert.Single(shop.Ticks);
        await server.AdvanceAsync(0.5 * Hour);
        Assert.Equal(2, shop.Ticks.Count);
    }

    [Fact]
    public async Task A_move_just_before_a_tick_keeps_that_tick()
    {
        using var requests = new Requests { Before = RefuseSearch };
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await StartAsync(server, requests);
        await new OlderReminders(server).RegisterAsync("a", "x", Hour);
        await server.AdvanceAsync(Hour - TimeSpan.FromMilliseconds(100));

        Assert.NotNull(await shop.Bell("a").GetAsync("x"));
        await server.AdvanceAsync(0.5 * Hour);

        Assert.Single(shop.Ticks);
    }

    [Fact]
    public async Task An_older_reminder_that_a_restore_has_brought_back_leaves_the_living_one_alone()
    {
        using var requests = new Requests { Before = RefuseSearch };
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await StartAsync(server, requests);
        var older = new OlderReminders(server);
        await shop.Bell("a").SetAsync("x", Hour, Hour);
        await older.RegisterAsync("a", "x", 9 * Hour);
        await older.PauseAsync("a", "x");

        Assert.NotNull(await shop.Bell("a").GetAsync("x"));
        await server.AdvanceAsync(2 * Hour);

        Assert.Equal(2, shop.Ticks.Count);
        Assert.Null(await older.FindAsync("a", "x"));
    }

    [Fact]
    public async Task A_paused_reminder_stays_paused()
    {
        using var requests = new Requests { Before = RefuseSearch };
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await StartAsync(server, requests);
        var older = new OlderReminders(server);
        await older.RegisterAsync("a", "x", Hour);
        await older.PauseAsync("a", "x");

        Assert.NotNull(await shop.Bell("a").GetAsync("x"));
        await server.AdvanceAsync(2 * Hour);

        Assert.Empty(shop.Ticks);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_move_does_not_bring_back_a_reminder_that_is_unregistered_meanwhile(int changeNumber)
    {
        using var requests = new Requests { Before = RefuseSearch };
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await StartAsync(server, requests);
        await new OlderReminders(server).RegisterAsync("a", "x", Hour);
        var bell = shop.Bell("a");
        requests.BeforeChange(changeNumber, async () => await bell.ClearAsync((await bell.GetAsync("x"))!));
        var interrupt = requests.Before;
        requests.Before = request => Task.WhenAll(RefuseSearch(request), interrupt(request));

        await shop.Registry.GetReminder(BellService.IdOf("a"), "x");

        Assert.Empty(await server.Client.Schedules("orleans-reminders:shop").ListAsync().ToListAsync());
        Assert.Null(await new OlderReminders(server).FindAsync("a", "x"));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_move_that_has_failed_is_finished_by_the_next_call(int changeNumber)
    {
        using var requests = new Requests();
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await StartAsync(server, requests);
        await new OlderReminders(server).RegisterAsync("a", "x", Hour);
        requests.BeforeChange(changeNumber, static () => throw new InvalidOperationException("The silo fails."));
        var fail = requests.Before;
        requests.Before = request => Task.WhenAll(RefuseSearch(request), fail(request));

        await Assert.ThrowsAsync<InvalidOperationException>(() => shop.Bell("a").GetAsync("x"));
        Assert.NotNull(await shop.Bell("a").GetAsync("x"));
        await server.AdvanceAsync(2 * Hour);

        Assert.Equal(2, shop.Ticks.Count);
    }

    [Fact]
    public async Task A_handle_that_0_2_0_stored_unregisters_its_reminder()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await BellService.StartAsync(server);
        await new OlderReminders(server).RegisterAsync("a", "x", Hour);
        var stored = Convert.FromHexString("3001730809472974696D656D616368696E652E72656D696E646572400378E8E0");

        var handle = shop.Services.GetRequiredService<Serializer>().Deserialize<IGrainReminder>(stored);
        await shop.Bell("a").ClearAsync(handle!);

        Assert.Empty(await shop.Bell("a").ListAsync());
    }

    [Fact]
    public async Task Ticks_reach_the_grains_of_a_silo_without_the_provider()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await BellService.StartAsync(
            server, "shop", static silo => silo.UseTimeMachineReminders(), static _ => { });
        var keys = Enumerable.Range(0, 8).Select(static number => $"k{number}").ToList();

        foreach (var key in keys)
        {
            await shop.Registry.RegisterOrUpdateReminder(BellService.IdOf(key), "x", Hour, Hour);
        }

        await server.AdvanceAsync(Hour);

        Assert.Equal(keys.Select(key => $"{key}: x"), shop.Ticks.Texts.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_reminder_that_appears_after_the_search_is_moved_by_its_tick()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await BellService.StartAsync(
            server, "shop", static silo => silo.UseInMemoryReminderService().UseTimeMachineReminders());
        await shop.Services.GetRequiredService<ReminderTransfer>().ImportAsync();
        var older = new OlderReminders(server);
        await older.RegisterAsync("a", "x", Hour);

        await server.AdvanceAsync(3 * Hour);

        Assert.Equal(3, shop.Ticks.Count);
        Assert.Null(await older.FindAsync("a", "x"));
        Assert.Equal(["x"], await shop.Bell("a").ListAsync());
    }

    [Fact]
    public async Task A_new_service_with_its_own_route_leaves_the_older_reminders_to_the_first_one()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await BellService.StartAsync(server, "shop", static silo =>
            silo.ConfigureTimeMachineReminders(static settings =>
            {
                settings.Route = "shop-reminders";
                settings.FormerRoute = "reminders";
            }));
        await using var bank = await BellService.StartAsync(server, "bank", static silo =>
            silo.ConfigureTimeMachineReminders(static settings => settings.Route = "bank-reminders"));
        await new OlderReminders(server).RegisterAsync("a", "x", Hour);
        Assert.Empty(await bank.Bell("a").ListAsync());
        Assert.Equal(["x"], await shop.Bell("a").ListAsync());

        await bank.Bell("a").SetAsync("x", Hour, 2 * Hour);
        await shop.Bell("a").SetAsync("y", 2 * Hour, Hour);
        await server.AdvanceAsync(2 * Hour);

        Assert.Equal(["a: x", "a: x", "a: y"], shop.Ticks.Texts.Order(StringComparer.Ordinal));
        Assert.Equal(2 * Hour, Assert.Single(bank.Ticks).Status.Period);
    }

    private static Task<BellService> StartAsync(TimeMachineTestServer server, Requests requests) =>
        BellService.StartAsync(server, "shop", silo => requests.AddTo(silo.UseTimeMachineReminders()));

    private static Task RefuseSearch(HttpRequestMessage request) =>
        request.RequestUri!.Query.Contains("skip_collection_prefix", StringComparison.Ordinal)
            ? Task.FromException(new InvalidOperationException("The search fails."))
            : Task.CompletedTask;
}
