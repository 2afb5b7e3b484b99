using Orleans.Serialization;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Reminders;

public sealed class OlderReminderTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task A_reminder_of_0_2_0_ticks_and_is_found_updated_in_its_place_and_unregistered()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await BellService.StartAsync(server);
        var older = new OlderReminders(server);
        await older.RegisterAsync("a", "x", Hour);
        await shop.Bell("a").SetAsync("y", 100 * Hour, Hour);
        await server.AdvanceAsync(Hour);
        Assert.Equal(["x", "y"], await shop.Bell("a").ListAsync());

        await shop.Bell("a").SetAsync("x", 2 * Hour, 2 * Hour);
        await server.AdvanceAsync(2 * Hour);
        Assert.Equal(2 * Hour, (await older.FindAsync("a", "x"))!.Period);

        await shop.Bell("a").ClearAsync((await shop.Bell("a").GetAsync("x"))!);
        await server.AdvanceAsync(4 * Hour);
        Assert.Null(await older.FindAsync("a", "x"));
        Assert.Equal([Hour, 2 * Hour], shop.Ticks.Select(tick => tick.Status.Period));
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
    public async Task Beside_an_older_silo_a_new_reminder_is_stored_where_that_silo_finds_it()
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

        Assert.Equal("bell/k0", (await new OlderReminders(server).FindAsync("k0", "x"))!.Grain);
        Assert.Equal(keys.Select(key => $"{key}: x"), shop.Ticks.Texts.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task If_an_older_silo_registers_a_reminder_again_only_that_registration_ticks()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await BellService.StartAsync(server);
        await shop.Bell("a").SetAsync("x", Hour, Hour);
        await new OlderReminders(server).RegisterAsync("a", "x", 2 * Hour);

        await server.AdvanceAsync(3 * Hour);
        Assert.Equal(["x"], await shop.Bell("a").ListAsync());
        await shop.Bell("a").ClearAsync((await shop.Bell("a").GetAsync("x"))!);
        await server.AdvanceAsync(3 * Hour);

        Assert.Equal(2 * Hour, Assert.Single(shop.Ticks).Status.Period);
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
            silo.ConfigureTimeMachineReminders(static settings =>
            {
                settings.Route = "bank-reminders";
                settings.OwnsOlderReminders = false;
            }));
        await new OlderReminders(server).RegisterAsync("a", "x", Hour);
        Assert.Empty(await bank.Bell("a").ListAsync());

        await bank.Bell("a").SetAsync("x", Hour, 2 * Hour);
        await shop.Bell("a").SetAsync("y", 2 * Hour, Hour);
        await server.AdvanceAsync(2 * Hour);

        Assert.Equal(["a: x", "a: x", "a: y"], shop.Ticks.Texts.Order(StringComparer.Ordinal));
        Assert.Equal(2 * Hour, Assert.Single(bank.Ticks).Status.Period);
    }
}
