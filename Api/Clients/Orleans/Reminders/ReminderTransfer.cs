using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.Orleans;

/// <summary>Moves reminders between Time Machine DB and the <see cref="IReminderTable"/> of a running silo that has
/// both providers. Get it from the silo's services.</summary>
public sealed class ReminderTransfer
{
    private const int ParallelMax = 32;

    private readonly ReminderStore _store;
    private readonly OlderReminders _older;
    private readonly OrleansReminders _orleans;
    private readonly ReminderHosts _hosts;
    private readonly ReminderSettings _settings;

    internal ReminderTransfer(IServiceProvider services)
    {
        _store = services.GetRequiredService<ReminderStore>();
        _older = services.GetRequiredService<OlderReminders>();
        _orleans = services.GetRequiredService<OrleansReminders>();
        _hosts = services.GetRequiredService<ReminderHosts>();
        _settings = services.GetRequiredService<ReminderSettings>();
    }

    /// <summary>Moves all reminders of the service out of Orleans' table. They keep their first time and their period,
    /// and the changes that grains make meanwhile. After a failure or a crash, call it again.</summary>
    /// <returns>The number of reminders that were still in the table.</returns>
    /// <exception cref="InvalidOperationException">A silo lacks one of the providers, or a reminder has a period of
    /// less than a second. Nothing was moved.</exception>
    public async Task<int> ImportAsync(CancellationToken cancellationToken = default)
    {
        CheckSettings(prefersOrleansTable: false);
        await _older.MoveAllAsync(cancellationToken).ConfigureAwait(false);
        var rows = await _orleans.ReadAllAsync().ConfigureAwait(false);
        if (rows.Find(static row => row.Period < ReminderStore.PeriodMin) is { } quick)
        {
            throw new InvalidOperationException(
                $"The reminder '{quick.Name}' of {quick.Grain} has a period of less than a second.");
        }

        return await MoveAsync(rows, ImportOneAsync, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Moves all reminders of the service into Orleans' table, with their first time and their period. Call it
    /// until it returns 0, and never twice at once. All silos need
    /// <see cref="ReminderSettings.PrefersOrleansTable"/>.</summary>
    /// <returns>The number of reminders that were still in Time Machine DB.</returns>
    /// <exception cref="InvalidOperationException">A silo lacks one of the providers, or this one lacks the setting.
    /// Nothing was moved.</exception>
    public async Task<int> ExportAsync(CancellationToken cancellationToken = default)
    {
        CheckSettings(prefersOrleansTable: true);
        await _older.MoveAllAsync(cancellationToken).ConfigureAwait(false);
        var all = await _store.ListAsync(grain: null, cancellationToken).ConfigureAwait(false);
        return await MoveAsync(all.ConvertAll(static stored => stored.Meta), ExportOneAsync, cancellationToken)
            .ConfigureAwait(false);
    }

    private void CheckSettings(bool prefersOrleansTable)
    {
        if (!_orleans.HasTable)
        {
            throw new InvalidOperationException(
                "The silo has no IReminderTable. Register Orleans' provider before UseTimeMachineReminders.");
        }

        if (_settings.PrefersOrleansTable != prefersOrleansTable)
        {
            throw new InvalidOperationException(
                "PrefersOrleansTable must be false for an import, and true for an export.");
        }
    }

    private async Task<int> MoveAsync(
        List<ReminderMeta> all, Func<ReminderMeta, CancellationToken, ValueTask> move, CancellationToken token)
    {
        if (all.Find(meta => !_hosts.AreCurrent(meta.GrainId)) is { } early)
        {
            throw new InvalidOperationException(
                $"A silo with the class of {early.Grain} has another provider of reminders. All silos must call "
                + "UseTimeMachineReminders, after they have registered Orleans' provider.");
        }

        var options = new ParallelOptions { MaxDegreeOfParallelism = ParallelMax, CancellationToken = token };
        await Parallel.ForEachAsync(all, options, move).ConfigureAwait(false);
        return all.Count;
    }

    private async ValueTask ImportOneAsync(ReminderMeta listed, CancellationToken token)
    {
        var isDone = false;
        while (!isDone)
        {
            isDone = await TryImportAsync(listed, token).ConfigureAwait(false);
        }
    }

    /// <summary>Reserves the id before it reads the row again. A grain that unregisters removes the row first and the
    /// schedule second, so either that read finds no row, or the grain deletes what the import has written.</summary>
    /// <returns>False if a grain or another import has changed the schedule meanwhile.</returns>
    private async Task<bool> TryImportAsync(ReminderMeta listed, CancellationToken token)
    {
        var grain = listed.GrainId;
        var stored = await _store.ReadOrReserveAsync(listed, token).ConfigureAwait(false);
        if (stored is { Meta.IsReserved: true })
        {
            if (await _orleans.FindAsync(grain, listed.Name).ConfigureAwait(false) is not { } row)
            {
                return await _store.TryDeleteAsync(stored, token).ConfigureAwait(false);
            }

            stored = await _store.TryPutAsync(row, stored.IfUnchanged, token).ConfigureAwait(false);
        }

        if (stored is null)
        {
            return false;
        }

        await _orleans.RemoveAsync(grain, listed.Name).ConfigureAwait(false);
        return true;
    }

    /// <summary>Repeats the move while the grain changes the schedule, and takes it back if the grain unregisters.
    /// </summary>
    private async ValueTask ExportOneAsync(ReminderMeta listed, CancellationToken token)
    {
        var grain = listed.GrainId;
        ReminderMeta? written = null;
        while (await _store.ReadAsync(grain, listed.Name, token).ConfigureAwait(false) is { } stored)
        {
            if (stored.Meta.IsReserved)
            {
                await _store.TryDeleteAsync(stored, token).ConfigureAwait(false);
                continue;
            }

            written = stored.Meta;
            await _orleans.RestoreAsync(written, _store.Time.GetUtcNow()).ConfigureAwait(false);
            if (await _store.TryDeleteAsync(stored, token).ConfigureAwait(false))
            {
                return;
            }
        }

        var row = await _orleans.FindAsync(grain, listed.Name).ConfigureAwait(false);
        if (row is not null && row.Timing == written?.Timing)
        {
            await _orleans.RemoveAsync(grain, listed.Name).ConfigureAwait(false);
        }
    }
}
