using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Reminders;

/// <summary>Deployments that are half done, old rows, outages and unusual names.</summary>
public sealed class ReminderTroubleTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task Beside_a_silo_without_Orleans_provider_each_call_works()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await BellService.StartAsync(
            server, "shop", UseBoth, static silo => silo.UseTimeMachineReminders());

        // Each silo owns about half of the ring.
        foreach (var grain in Enumerable.Range(0, 24).Select(static number => BellService.IdOf($"k{number}")))
        {
            await shop.Registry.RegisterOrUpdateReminder(grain, "x", Hour, Hour);
            Assert.Single(await shop.Registry.GetReminders(grain));

            await shop.Registry.UnregisterReminder(grain, (await shop.Registry.GetReminder(grain, "x"))!);
            await shop.Registry.UnregisterReminder(grain, new HandleOfOrleans("x"));
            Assert.Null(await shop.Registry.GetReminder(grain, "x"));
        }
    }

    [Fact]
    public async Task Rows_of_classes_that_take_no_ticks_or_are_gone_do_not_stop_an_import()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await BellService.StartAsync(server, "shop", UseBoth);
        foreach (var type in new[] { "deaf", "gone", "bell" })
        {
            await AddRowAsync(server, shop, GrainId.Create(type, "a"), "x");
        }

        Assert.Equal(3, await ImportAsync(shop));
        await server.AdvanceAsync(Hour);

        Assert.Equal(["a: x"], shop.Ticks.Texts);
        Assert.Equal(0, await ImportAsync(shop));
    }

    [Fact]
    public async Task A_silo_with_another_ServiceId_leaves_the_reminders_for_the_right_one()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using (var before = await BellService.StartAsync(server))
        {
            await before.Bell("a").SetAsync("x", Hour, 24 * Hour);
        }

        await using (var wrong = await BellService.StartAsync(server, "shpo"))
        {
            await server.AdvanceAsync(Hour + (Hour / 60));
            Assert.Empty(wrong.Ticks);
        }

        await using var shop = await BellService.StartAsync(server);
        await server.AdvanceAsync(Hour);

        Assert.Equal(["a: x"], shop.Ticks.Texts);
    }

    [Fact]
    public async Task An_outage_during_an_import_and_a_registration_loses_no_reminder()
    {
        using var requests = new Requests();
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await BellService.StartAsync(
            server, "shop", silo => requests.AddTo(silo.UseInMemoryReminderService().UseTimeMachineReminders()));
        string[] keys = ["a", "b", "c", "d"];
        await Task.WhenAll(keys.Select(key => AddRowAsync(server, shop, BellService.IdOf(key), "x")));
        var changes = 0;
        requests.Before = request => request.Method != HttpMethod.Get && Interlocked.Increment(ref changes) > 5
            ? throw new HttpRequestException("unreachable")
            : Task.CompletedTask;

        await Assert.ThrowsAsync<TimeMachineException>(() => ImportAsync(shop));
        var failure = await Assert.ThrowsAsync<TimeMachineException>(
            () => shop.Bell("a").SetAsync("x", 9 * Hour, Hour));
        requests.Before = static _ => Task.CompletedTask;
        await ImportAsync(shop);
        await server.AdvanceAsync(Hour);

        Assert.NotEmpty(failure.Message);
        Assert.Equal(keys.Select(key => $"{key}: x"), shop.Ticks.Texts.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Unusual_keys_and_names_tick_unchanged_from_each_origin()
    {
        string[] texts = ["{a}/{b}", "/", " a ", "a=b,c", "%2F?#", string.Concat(Enumerable.Repeat("😀", 1000))];
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var shop = await BellService.StartAsync(server, "{shop}/😀", UseBoth);
        foreach (var text in texts)
        {
            await AddRowAsync(server, shop, BellService.IdOf($"row{text}"), text);
            await new OlderReminders(server).RegisterAsync($"older{text}", text, Hour);
            await shop.Bell($"new{text}").SetAsync(text, Hour, Hour);
        }

        await ImportAsync(shop);
        await server.AdvanceAsync(Hour);

        string[] origins = ["row", "older", "new"];
        Assert.Equal(
            texts.SelectMany(text => origins.Select(origin => $"{origin}{text}: {text}")).Order(StringComparer.Ordinal),
            shop.Ticks.Texts.Order(StringComparer.Ordinal));
    }

    private static void UseBoth(ISiloBuilder silo) => silo.UseInMemoryReminderService().UseTimeMachineReminders();

    private static Task<int> ImportAsync(BellService shop) =>
        shop.Services.GetRequiredService<ReminderTransfer>().ImportAsync();

    private static Task<string?> AddRowAsync(
        TimeMachineTestServer server, BellService shop, GrainId grain, string name)
    {
        var first = server.Time.GetUtcNow().UtcDateTime + Hour;
        return shop.Services.GetRequiredService<IReminderTable>()
            .UpsertRow(new ReminderEntry { GrainId = grain, ReminderName = name, StartAt = first, Period = Hour });
    }

    private sealed record HandleOfOrleans(string ReminderName) : IGrainReminder;
}
