using Orleans.Timers;

namespace TimeMachine.Orleans;

/// <summary>The provider of reminders that grains call. It also finds and changes the reminders in Orleans' table, so
/// grains do not notice an import or an export. If a reminder is in both places, its schedule is valid.</summary>
/// <remarks>A reminder that moves is written to its new place before it leaves the old one. So each method looks at the
/// old place first.</remarks>
internal sealed class ScheduledReminders(
    ReminderStore store, OlderReminders older, OrleansReminders orleans, ReminderHosts hosts, ReminderSettings settings)
    : IReminderRegistry
{
    public Task<IGrainReminder> RegisterOrUpdateReminder(
        GrainId callingGrainId, string reminderName, TimeSpan dueTime, TimeSpan period) =>
        RegisterOrUpdateReminder(callingGrainId, reminderName, dueTime, period, CancellationToken.None);

    public Task<IGrainReminder> RegisterOrUpdateReminder(
        GrainId callingGrainId,
        string reminderName,
        TimeSpan dueTime,
        TimeSpan period,
        CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(reminderName);
        ArgumentOutOfRangeException.ThrowIfLessThan(dueTime, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(period, ReminderStore.PeriodMin);
        var now = store.Time.GetUtcNow();
        ArgumentOutOfRangeException.ThrowIfGreaterThan(dueTime, DateTimeOffset.MaxValue - now);
        var first = ReminderStore.RoundUp(now + dueTime);
        var meta = new ReminderMeta(GrainIdText.Of(callingGrainId), reminderName, first, period);
        return RegisterAsync(meta, dueTime, cancellationToken);
    }

    public Task UnregisterReminder(GrainId callingGrainId, IGrainReminder reminder) =>
        UnregisterReminder(callingGrainId, reminder, CancellationToken.None);

    public async Task UnregisterReminder(
        GrainId callingGrainId, IGrainReminder reminder, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(reminder);
        var grain = reminder is Reminder { Grain: { } owner } ? GrainIdText.Parse(owner) : callingGrainId;
        await older.PrepareAsync(grain, reminder.ReminderName, cancellationToken).ConfigureAwait(false);
        if (orleans.HasTable)
        {
            await RemoveRowAsync(grain, reminder, cancellationToken).ConfigureAwait(false);
        }

        await DeleteScheduleAsync(grain, reminder, cancellationToken).ConfigureAwait(false);
        if (settings.PrefersOrleansTable)
        {
            await orleans.RemoveAsync(grain, reminder.ReminderName, cancellationToken).ConfigureAwait(false);
        }
    }

    public Task<IGrainReminder?> GetReminder(GrainId callingGrainId, string reminderName) =>
        GetReminder(callingGrainId, reminderName, CancellationToken.None);

    public async Task<IGrainReminder?> GetReminder(
        GrainId callingGrainId, string reminderName, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(reminderName);
        await older.PrepareAsync(callingGrainId, reminderName, cancellationToken).ConfigureAwait(false);
        var row = await orleans.GetAsync(callingGrainId, reminderName, cancellationToken).ConfigureAwait(false);
        if (await store.FindAsync(callingGrainId, reminderName, cancellationToken).ConfigureAwait(false) is { } stored)
        {
            return Reminder.Of(stored.Meta);
        }

        return settings.PrefersOrleansTable
            ? await orleans.GetAsync(callingGrainId, reminderName, cancellationToken).ConfigureAwait(false)
            : row;
    }

    public Task<List<IGrainReminder>> GetReminders(GrainId callingGrainId) =>
        GetReminders(callingGrainId, CancellationToken.None);

    public async Task<List<IGrainReminder>> GetReminders(GrainId callingGrainId, CancellationToken cancellationToken)
    {
        await older.PrepareAsync(callingGrainId, name: null, cancellationToken).ConfigureAwait(false);
        var rows = await orleans.ListAsync(callingGrainId, cancellationToken).ConfigureAwait(false);
        var stored = await store.ListAsync(callingGrainId, cancellationToken).ConfigureAwait(false);
        if (settings.PrefersOrleansTable)
        {
            rows = await orleans.ListAsync(callingGrainId, cancellationToken).ConfigureAwait(false);
        }

        IEnumerable<IGrainReminder> all = [.. stored.Select(Reminder.Of), .. rows];
        return [.. all.DistinctBy(static handle => handle.ReminderName)];
    }

    /// <summary>A handle that release 0.2.0 stored does not say which registration it belongs to.</summary>
    private static void CheckHandle(IGrainReminder handle, ReminderMeta? current)
    {
        if (handle is Reminder { Timing: { } timing } && current is { IsReserved: false } && current.Timing != timing)
        {
            throw new ReminderException(
                $"The reminder '{current.Name}' of {current.Grain} was registered again, so this handle is outdated. "
                + "GetReminder returns the current one.");
        }
    }

    /// <summary>A schedule stays in its place. A new reminder goes where all silos find it.</summary>
    private async Task<IGrainReminder> RegisterAsync(ReminderMeta meta, TimeSpan dueTime, CancellationToken token)
    {
        var grain = meta.GrainId;
        await older.PrepareAsync(grain, meta.Name, token).ConfigureAwait(false);
        if (orleans.HasTable && (!hosts.AreCurrent(grain) || settings.PrefersOrleansTable)
            && await store.FindAsync(grain, meta.Name, token).ConfigureAwait(false) is null)
        {
            return await orleans.RegisterAsync(meta, dueTime, token).ConfigureAwait(false);
        }

        await store.RegisterAsync(meta, token).ConfigureAwait(false);
        if (!settings.PrefersOrleansTable)
        {
            await orleans.RemoveAsync(grain, meta.Name, token).ConfigureAwait(false);
        }

        return Reminder.Of(meta);
    }

    private async Task RemoveRowAsync(GrainId grain, IGrainReminder handle, CancellationToken token)
    {
        var name = handle.ReminderName;
        var stored = await store.FindAsync(grain, name, token).ConfigureAwait(false);
        if (stored is null && handle is not Reminder)
        {
            await orleans.UnregisterAsync(grain, handle, token).ConfigureAwait(false);
            return;
        }

        CheckHandle(handle, stored?.Meta ?? await orleans.FindAsync(grain, name, token).ConfigureAwait(false));
        await orleans.RemoveAsync(grain, name, token).ConfigureAwait(false);
    }

    private async Task DeleteScheduleAsync(GrainId grain, IGrainReminder handle, CancellationToken token)
    {
        while (await store.ReadAsync(grain, handle.ReminderName, token).ConfigureAwait(false) is { } stored)
        {
            CheckHandle(handle, stored.Meta);
            if (await store.TryDeleteAsync(stored, token).ConfigureAwait(false))
            {
                return;
            }
        }
    }
}
