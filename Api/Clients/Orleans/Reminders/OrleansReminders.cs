using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.Services;

namespace TimeMachine.Orleans;

/// <summary>The reminders in the table of Orleans' own provider. Without such a provider, there are none.</summary>
/// <remarks>Changes go through the silo that runs the reminder's timer. It would notice a change of the table only
/// minutes later. That silo is called only if the table has a row, because during a deployment it may lack Orleans'
/// provider. The oldest supported version of Orleans has no overloads with a cancellation token.</remarks>
internal sealed class OrleansReminders(IServiceProvider services) : GrainServiceClient<IReminderService>(services)
{
    private readonly IReminderTable? _table =
        services.GetService<IReminderTable>() is { } table and not DashboardTable ? table : null;

    public bool HasTable => _table is not null;

    public async Task<ReminderMeta?> FindAsync(GrainId grain, string name) =>
        _table is not null && await _table.ReadRow(grain, name).ConfigureAwait(false) is { } row
            ? ReminderMeta.Of(row)
            : null;

    /// <summary>Reads the whole table. A range with equal ends is the whole ring.</summary>
    public async Task<List<ReminderMeta>> ReadAllAsync() =>
        [.. (await _table!.ReadRows(0, 0).ConfigureAwait(false)).Reminders.Select(ReminderMeta.Of)];

    public async Task<IGrainReminder?> GetAsync(GrainId grain, string name) =>
        await FindAsync(grain, name).ConfigureAwait(false) is null
            ? null
            : await GetGrainService(grain).GetReminder(grain, name).ConfigureAwait(false);

    public async Task<List<IGrainReminder>> ListAsync(GrainId grain) =>
        _table is not null && await _table.ReadRows(grain).ConfigureAwait(false) is { Reminders.Count: > 0 }
            ? await GetGrainService(grain).GetReminders(grain).ConfigureAwait(false)
            : [];

    public Task<IGrainReminder> RegisterAsync(ReminderMeta meta, TimeSpan dueTime) =>
        GetGrainService(meta.GrainId).RegisterOrUpdateReminder(meta.GrainId, meta.Name, dueTime, meta.Period);

    /// <exception cref="ReminderException">Orleans' handle is outdated.</exception>
    public async Task UnregisterAsync(GrainId grain, IGrainReminder handle)
    {
        if (await FindAsync(grain, handle.ReminderName).ConfigureAwait(false) is not null)
        {
            await GetGrainService(grain).UnregisterReminder(handle).ConfigureAwait(false);
        }
    }

    public async Task RemoveAsync(GrainId grain, string name)
    {
        if (await GetAsync(grain, name).ConfigureAwait(false) is { } handle)
        {
            await GetGrainService(grain).UnregisterReminder(handle).ConfigureAwait(false);
        }
    }

    /// <summary>Starts the timer of a reminder, and then stores its first time, which a registration cannot set.
    /// </summary>
    public async Task RestoreAsync(ReminderMeta meta, DateTimeOffset now)
    {
        if (meta.NextTick(now) is var next && next.Year < DateTimeOffset.MaxValue.Year)
        {
            await RegisterAsync(meta, next - now).ConfigureAwait(false);
        }

        _ = await _table!.UpsertRow(meta.ToRow()).ConfigureAwait(false)
            ?? throw new ReminderException($"Orleans' table has refused the reminder '{meta.Name}' of {meta.Grain}.");
    }
}
