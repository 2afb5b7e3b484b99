using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Reminders;

/// <summary>Orleans' dashboard gets <see cref="IReminderTable"/> from a silo, and reads the whole ring.</summary>
public sealed class DashboardTests : TwoSiloTests
{
    private IReminderTable Table => Shop.Services.GetRequiredService<IReminderTable>();

    [Fact]
    public async Task The_table_lists_the_reminders_and_refuses_changes()
    {
        await StartAsync();
        var now = Server.Time.GetUtcNow().UtcDateTime;
        var (a, b) = (BellService.IdOf("a"), BellService.IdOf("b"));
        await Shop.Bell("a").SetAsync("x", Hour, 2 * Hour);
        await Shop.Bell("b").SetAsync("y", 3 * Hour, 4 * Hour);

        var rows = (await Table.ReadRows(0, uint.MaxValue, CancellationToken.None)).Reminders;

        Assert.Equal(
            [(a, "x", now + Hour, 2 * Hour), (b, "y", now + (3 * Hour), 4 * Hour)],
            rows.OrderBy(row => row.StartAt).Select(row => (row.GrainId, row.ReminderName, row.StartAt, row.Period)));
        Assert.Equal(b, Assert.Single((await Table.ReadRows(b)).Reminders).GrainId);
        Assert.Equal(2 * Hour, (await Table.ReadRow(a, "x"))!.Period);
        var (hashOfA, hashOfB) = (a.GetUniformHashCode(), b.GetUniformHashCode());
        Assert.Equal(b, Assert.Single((await Table.ReadRows(hashOfA, hashOfB)).Reminders).GrainId);
        Assert.Equal(a, Assert.Single((await Table.ReadRows(hashOfB, hashOfA)).Reminders).GrainId);
        await Assert.ThrowsAsync<NotSupportedException>(() => Table.UpsertRow(rows[0]));
        await Assert.ThrowsAsync<NotSupportedException>(() => Table.RemoveRow(a, "x", ""));
    }

    [Fact]
    public async Task A_provider_of_Orleans_keeps_its_own_table_so_that_it_does_not_run_our_reminders()
    {
        await StartAsync(static silo => silo.UseInMemoryReminderService().UseTimeMachineReminders());

        await Shop.Bell("a").SetAsync("x", Hour, Hour);

        Assert.NotNull(await Schedules.GetAsync("bell:a:x"));
        Assert.Empty((await Table.ReadRows(0, uint.MaxValue)).Reminders);
    }

    [Fact]
    public async Task The_reminder_service_of_Orleans_does_not_start_on_our_table()
    {
        var refusal = await Assert.ThrowsAnyAsync<Exception>(
            () => StartAsync(static silo => silo.AddReminders().UseTimeMachineReminders()));

        Assert.Contains("reminder service has no table", $"{refusal}", StringComparison.Ordinal);
    }
}
