using System.Diagnostics.CodeAnalysis;
using Orleans.Timers;

namespace TimeMachine.Orleans;

/// <summary>The provider of reminders that grains call. It also finds and changes the reminders in Orleans' table, so
/// grains do not notice an import or an export. If a reminder is in both places, its schedule is valid.</summary>
/// <remarks>A reminder that moves is written to its new place before it leaves the old one. So each method looks at the
/// old place first.
/// <para>Only newer versions of Orleans have the overloads with a token in their interface. They are virtual, because
/// the runtime then binds them to it by their signatures.</para></remarks>
[SuppressMessage("Performance", "CA1852:Seal internal types", Justification = "It needs virtual methods.")]
[SuppressMessage("Style", "VSTHRD200:Use Async suffix", Justification = "Orleans chooses the names.")]
internal class ScheduledReminders(
    ReminderStore store,
    OlderReminders older,
    OrleansReminders orleans,
    ReminderHosts hosts,
    ReminderSettings settings,
    ReminderCallLimit limit) : IReminderRegistry
{
    public Task<IGrainReminder> RegisterOrUpdateReminder(
        GrainId callingGrainId, string reminderName, TimeSpan dueTime, TimeSpan period) =>
        RegisterOrUpdateReminder(callingGrainId, reminderName, dueTime, period, CancellationToken.None);

    public virtual Task<IGrainReminder> RegisterOrUpdateReminder(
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
        return limit.RunAsync(token => RegisterAsync(meta, dueTime, token), cancellationToken);
    }

    public Task UnregisterReminder(GrainId callingGrainId, IGrainReminder reminder) =>
        UnregisterReminder(callingGrainId, reminder, CancellationToken.None);

    public virtual Task UnregisterReminder(
        GrainId callingGrainId, IGrainReminder reminder, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(reminder);
        var grain = reminder is Reminder { Grain: { } owner } ? GrainIdText.Parse(owner) : callingGrainId;
        return limit.RunAsync(token => UnregisterAsync(grain, reminder, token), cancellationToken);
    }

    public Task<IGrainReminder?> GetReminder(GrainId callingGrainId, string reminderName) =>
        GetReminder(callingGrainId, reminderName, CancellationToken.None);

    public virtual Task<IGrainReminder?> GetReminder(
        GrainId callingGrainId, string reminderName, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(reminderName);
        return limit.RunAsync(token => GetAsync(callingGrainId, reminderName, token), cancellationToken);
    }

    public Task<List<IGrainReminder>> GetReminders(GrainId callingGrainId) =>
        GetReminders(callingGrainId, CancellationToken.None);

    public virtual Task<List<IGrainReminder>> GetReminders(
        GrainId callingGrainId, CancellationToken cancellationToken) =>
        limit.RunAsync(token => ListAsync(callingGrainId, token), cancellationToken);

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
            return await orleans.RegisterAsync(meta, dueTime).ConfigureAwait(false);
        }

        if (dueTime == TimeSpan.Zero && ActivatingTick.IsFor(meta.Grain)
            && await store.FindAsync(grain, meta.Name, token).ConfigureAwait(false) is { } existing
            && existing.Meta.Period == meta.Period)
        {
            return Reminder.Of(existing);
        }

        var stored = await store.RegisterAsync(meta, token).ConfigureAwait(false);
        if (!settings.PrefersOrleansTable)
        {
            await orleans.RemoveAsync(grain, meta.Name).ConfigureAwait(false);
        }

        return Reminder.Of(stored);
    }

    private async Task UnregisterAsync(GrainId grain, IGrainReminder handle, CancellationToken token)
    {
        await older.PrepareAsync(grain, handle.ReminderName, token).ConfigureAwait(false);
        if (orleans.HasTable)
        {
            await RemoveRowAsync(grain, handle, token).ConfigureAwait(false);
        }

        await DeleteScheduleAsync(grain, handle, token).ConfigureAwait(false);
        if (settings.PrefersOrleansTable)
        {
            await orleans.RemoveAsync(grain, handle.ReminderName).ConfigureAwait(false);
        }
    }

    private async Task<IGrainReminder?> GetAsync(GrainId grain, string name, CancellationToken token)
    {
        await older.PrepareAsync(grain, name, token).ConfigureAwait(false);
        var row = await orleans.GetAsync(grain, name).ConfigureAwait(false);
        if (await store.FindAsync(grain, name, token).ConfigureAwait(false) is { } stored)
        {
            return Reminder.Of(stored);
        }

        return settings.PrefersOrleansTable ? await orleans.GetAsync(grain, name).ConfigureAwait(false) : row;
    }

    private async Task<List<IGrainReminder>> ListAsync(GrainId grain, CancellationToken token)
    {
        await older.PrepareAsync(grain, name: null, token).ConfigureAwait(false);
        var rows = await orleans.ListAsync(grain).ConfigureAwait(false);
        var stored = await store.ListAsync(grain, token).ConfigureAwait(false);
        if (settings.PrefersOrleansTable)
        {
            rows = await orleans.ListAsync(grain).ConfigureAwait(false);
        }

        IEnumerable<IGrainReminder> all = [.. stored.Select(Reminder.Of), .. rows];
        return [.. all.DistinctBy(static handle => handle.ReminderName)];
    }

    private async Task RemoveRowAsync(GrainId grain, IGrainReminder handle, CancellationToken token)
    {
        var name = handle.ReminderName;
        var stored = await store.FindAsync(grain, name, token).ConfigureAwait(false);
        if (stored is null && handle is not Reminder)
        {
            await orleans.UnregisterAsync(grain, handle).ConfigureAwait(false);
            return;
        }

        CheckHandle(handle, stored?.Meta ?? await orleans.FindAsync(grain, name).ConfigureAwait(false));
        await orleans.RemoveAsync(grain, name).ConfigureAwait(false);
    }

    /// <summary>Another version need not be another registration. For example, an operator may have paused it.
    /// </summary>
    private async Task DeleteScheduleAsync(GrainId grain, IGrainReminder handle, CancellationToken token)
    {
        if (handle is Reminder { Version: { } version }
            && await store.TryDeleteAsync(grain, handle.ReminderName, version, token).ConfigureAwait(false))
        {
            return;
        }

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
