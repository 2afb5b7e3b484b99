using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Reminders;

public sealed class ReminderTransferTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly Requests _requests = new();
    private TimeMachineTestServer _server = null!;
    private BellService _shop = null!;

    private IReminderTable Table => _shop.Services.GetRequiredService<IReminderTable>();

    private ReminderTransfer Transfer => _shop.Services.GetRequiredService<ReminderTransfer>();

    private DateTime Now => _server.Time.GetUtcNow().UtcDateTime;

    public async ValueTask InitializeAsync() => _server = await TimeMachineTestServer.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _shop.DisposeAsync();
        await _server.DisposeAsync();
        _requests.Dispose();
    }

    [Fact]
    public async Task An_import_keeps_the_rhythm_and_the_handles_and_empties_the_table()
    {
        await StartAsync();
        var began = Now;
        await AddRowAsync("past", began - (100.25 * Hour), Hour);
        await AddRowAsync("future", began + (1.5 * Hour), 9 * Hour);
        await AddRowAsync("over", began - Hour, TimeSpan.MaxValue);
        await AddRowAsync("cleared", began + Hour, Hour);
        var handle = await _shop.Bell("cleared").GetAsync("x");

        Assert.Equal(4, await Transfer.ImportAsync());
        Assert.Equal(0, await Transfer.ImportAsync());
        await _shop.Bell("cleared").ClearAsync(handle!);
        await _server.AdvanceAsync(2 * Hour);

        Assert.Equal(["x"], await _shop.Bell("over").ListAsync());
        Assert.Equal(
            [("past: x", -100.25, 0.75), ("future: x", 1.5, 1.5), ("past: x", -100.25, 1.75)],
            _shop.Ticks.Select(tick => (
                tick.Text, (tick.Status.FirstTickTime - began) / Hour, (tick.Status.CurrentTickTime - began) / Hour)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_import_keeps_what_a_grain_does_at_any_step_even_if_it_then_fails(bool isCrash)
    {
        await StartAsync();
        foreach (var (step, isUpdate) in new[] { (1, false), (1, true), (2, false), (2, true) })
        {
            var key = $"{step}-{isUpdate}";
            var bell = _shop.Bell(key);
            await AddRowAsync(key, Now + Hour, Hour);
            _requests.BeforeChange(step, async () =>
            {
                await (isUpdate ? bell.SetAsync("x", Hour, 9 * Hour) : bell.ClearAsync((await bell.GetAsync("x"))!));
                _requests.BeforeChange(isCrash ? 1 : 0, static () => throw new HttpRequestException("crashed"));
            });

            var failure = await Record.ExceptionAsync(() => Transfer.ImportAsync());
            _requests.Before = static _ => Task.CompletedTask;
            await Transfer.ImportAsync();

            Assert.Equal(isCrash && !isUpdate, failure is not null);
            Assert.Equal(isUpdate ? 1 : 0, (await bell.ListAsync()).Length);
        }

        await _server.AdvanceAsync(3 * Hour);
        Assert.Equal(["1-True: x", "2-True: x"], _shop.Ticks.Texts.Order(StringComparer.Ordinal));
        Assert.All(_shop.Ticks, tick => Assert.Equal(9 * Hour, tick.Status.Period));
    }

    [Fact]
    public async Task An_import_that_failed_after_its_reservation_is_completed_by_the_next_one()
    {
        await StartAsync();
        await AddRowAsync("a", Now + Hour, Hour);
        _requests.BeforeChange(2, static () => throw new HttpRequestException("crashed"));
        await Assert.ThrowsAsync<TimeMachineException>(() => Transfer.ImportAsync());
        Assert.Equal(["x"], await _shop.Bell("a").ListAsync());

        Assert.Equal(1, await Transfer.ImportAsync());
        await _server.AdvanceAsync(Hour);

        Assert.Equal(["a: x"], _shop.Ticks.Texts);
    }

    [Fact]
    public async Task Beside_a_silo_with_only_Orleans_provider_reminders_go_to_the_table_and_stay_there()
    {
        _shop = await BellService.StartAsync(
            _server,
            "shop",
            static silo => silo.UseInMemoryReminderService().UseTimeMachineReminders(),
            static silo => silo.UseInMemoryReminderService());

        await _shop.Registry.RegisterOrUpdateReminder(BellService.IdOf("a"), "x", Hour, Hour);
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => Transfer.ImportAsync());

        Assert.Contains("has another provider", refusal.Message, StringComparison.Ordinal);
        Assert.NotNull(await Table.ReadRow(BellService.IdOf("a"), "x"));
    }

    [Fact]
    public async Task A_period_of_less_than_a_second_stops_the_import_before_it_moves_anything()
    {
        await StartAsync();
        await AddRowAsync("a", Now + Hour, Hour);
        await AddRowAsync("quick", Now + Hour, TimeSpan.FromMilliseconds(999));

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => Transfer.ImportAsync());

        Assert.Contains("bell/quick", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(2, (await Table.ReadRows(0, 0)).Reminders.Count);
    }

    [Fact]
    public async Task An_export_moves_older_and_new_reminders_with_their_first_times()
    {
        var first = Now + Hour;
        await using (var before = await BellService.StartAsync(_server))
        {
            await before.Bell("new").SetAsync("x", Hour, Hour);
            await new OlderReminders(_server).RegisterAsync("older", "x", Hour);
            await _server.AdvanceAsync(1.5 * Hour);
        }

        await StartAsync(prefersOrleansTable: true);
        await _shop.Bell("later").SetAsync("x", Hour, Hour);

        Assert.Equal(2, await Transfer.ExportAsync());
        Assert.Equal(0, await Transfer.ExportAsync());
        Assert.Equal(
            [("bell/later", Now + Hour), ("bell/new", first), ("bell/older", first)],
            (await Table.ReadRows(0, 0)).Reminders.Select(row => ($"{row.GrainId}", row.StartAt)).Order());
        await Assert.ThrowsAsync<InvalidOperationException>(() => Transfer.ImportAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_export_keeps_what_a_grain_does_meanwhile(bool isUpdate)
    {
        await using (var before = await BellService.StartAsync(_server))
        {
            await before.Bell("a").SetAsync("x", Hour, Hour);
        }

        await StartAsync(prefersOrleansTable: true);
        var bell = _shop.Bell("a");
        _requests.BeforeChange(1, async () =>
            await (isUpdate ? bell.SetAsync("x", Hour, 9 * Hour) : bell.ClearAsync((await bell.GetAsync("x"))!)));

        await Transfer.ExportAsync();

        Assert.Equal(isUpdate ? 9 * Hour : null, (await Table.ReadRow(BellService.IdOf("a"), "x"))?.Period);
        Assert.Equal(0, await Transfer.ExportAsync());
    }

    private async Task StartAsync(bool prefersOrleansTable = false) => _shop = await BellService.StartAsync(
        _server,
        "shop",
        silo => _requests.AddTo(silo.UseInMemoryReminderService()
            .ConfigureTimeMachineReminders(settings => settings.PrefersOrleansTable = prefersOrleansTable)));

    private Task<string?> AddRowAsync(string key, DateTime first, TimeSpan period) => Table.UpsertRow(
        new ReminderEntry { GrainId = BellService.IdOf(key), ReminderName = "x", StartAt = first, Period = period });
}
