namespace TimeMachine.Orleans;

/// <summary>Lists the service's reminders for Orleans' dashboard, which reads <see cref="IReminderTable"/>. It cannot
/// change them. A silo has it only if it has no provider of Orleans, which would run each listed reminder again.
/// </summary>
internal sealed class DashboardTable(ReminderStore store) : IReminderTable
{
    /// <summary>Only Orleans' own reminder service starts a table.</summary>
    public Task StartAsync(CancellationToken cancellationToken = default) => throw new InvalidOperationException(
        "Orleans' reminder service has no table. Register a provider of Orleans before UseTimeMachineReminders, "
        + "or remove AddReminders.");

    public async Task<ReminderEntry?> ReadRow(GrainId grainId, string reminderName) =>
        await store.FindAsync(grainId, reminderName, CancellationToken.None).ConfigureAwait(false) is { } stored
            ? stored.Meta.ToRow()
            : null;

    public async Task<ReminderTableData> ReadRows(GrainId grainId) =>
        new((await store.ListAsync(grainId, CancellationToken.None).ConfigureAwait(false)).Select(RowOf));

    public async Task<ReminderTableData> ReadRows(uint begin, uint end)
    {
        var all = await store.ListAsync(grain: null, CancellationToken.None).ConfigureAwait(false);
        return new(all.Select(RowOf).Where(row => IsInRange(row.GrainId.GetUniformHashCode(), begin, end)));
    }

    public Task<string?> UpsertRow(ReminderEntry entry) => throw ReadOnly();

    public Task<bool> RemoveRow(GrainId grainId, string reminderName, string eTag) => throw ReadOnly();

    public Task TestOnlyClearTable() => throw ReadOnly();

    /// <summary>A range of the ring excludes its beginning, and may wrap around.</summary>
    private static bool IsInRange(uint hash, uint begin, uint end) =>
        begin < end ? hash > begin && hash <= end : hash > begin || hash <= end;

    private static ReminderEntry RowOf(StoredReminder stored) => stored.Meta.ToRow();

    private static NotSupportedException ReadOnly() =>
        new("The table of Time Machine DB only lists reminders. Change them through IReminderRegistry.");
}
