namespace TimeMachine.Orleans;

/// <summary>Passes the jobs of reminders to their grains.</summary>
internal sealed class ReminderTicks(
    ReminderStore store,
    OlderReminders older,
    ReminderHosts hosts,
    IGrainFactory grains,
    OrleansReminders orleans,
    ReminderWarnings warnings)
{
    /// <summary>A tick that arrives within this time was already on its way at any change that it has missed.</summary>
    private static readonly TimeSpan PromptMax = TimeSpan.FromMilliseconds(500);

    private readonly DateTimeOffset _startedAt = store.Time.GetUtcNow();

    /// <summary>Calls the grain of a due tick, unless its reminder was changed or removed.</summary>
    public async Task<JobOutcome> TickAsync(PulledJob job, CancellationToken token)
    {
        if (JobNotification.Of(job.Id, job.Meta) is { } notification)
        {
            return await TypedHandlers.NotifyAsync(notification, job, token).ConfigureAwait(false);
        }

        var meta = ReminderMeta.Parse(job.Meta);
        var grain = meta.GrainId;
        if (meta.Service is { } service && service != store.Service)
        {
            return JobOutcome.Decline.Because(
                $"The tick is not for the service '{store.Service}'. Give each service its own route.");
        }

        if (!hosts.IsKnown(grain))
        {
            return JobOutcome.Decline.Because($"No silo of the service '{store.Service}' has the grain {grain}.");
        }

        if (IsPrompt(job, meta) || await IsCurrentAsync(job, meta, token).ConfigureAwait(false))
        {
            await DeliverAsync(job, meta, token).ConfigureAwait(false);
        }

        return JobOutcome.Done;
    }

    /// <summary>Returns whether a tick needs no read. A change of a schedule withdraws its job until that is due. But
    /// the job of a registration that was due at once cannot be withdrawn, and a grain can leave many of those.
    /// </summary>
    private bool IsPrompt(PulledJob job, ReminderMeta meta) => job.Attempt == 1 && !orleans.HasTable
        && job.TriggerTime - meta.StoredAt > PromptMax
        && (store.Time.GetUtcNow() - job.TriggerTime).Duration() < PromptMax;

    private async Task<bool> IsCurrentAsync(PulledJob job, ReminderMeta meta, CancellationToken token)
    {
        // A restore, or a silo of 0.5.0, may have written the older place after the search.
        var grain = meta.GrainId;
        if (ReminderNames.IsOlder(job.Collection))
        {
            await older.MoveAsync(grain, meta.Name, token).ConfigureAwait(false);
        }

        var stored = await store.FindAsync(grain, meta.Name, token).ConfigureAwait(false);
        if (stored?.Meta.Timing != meta.Timing)
        {
            return false;
        }

        if (stored.HasExpiredTick)
        {
            warnings.NoteExpired(meta);
        }

        if (stored.Meta.StoredAt is null)
        {
            await ConvertAsync(stored, token).ConfigureAwait(false);
        }

        // An interrupted import or export leaves a reminder in both places. Orleans then delivers its ticks.
        var row = await orleans.FindAsync(grain, meta.Name).ConfigureAwait(false);
        return row?.Timing != meta.Timing;
    }

    /// <summary>A node may refuse the change, for example with a full disk. The tick must still run.</summary>
    private async Task ConvertAsync(StoredReminder stored, CancellationToken token)
    {
        try
        {
            await store.ConvertAsync(stored, token).ConfigureAwait(false);
        }
        catch (TimeMachineException error)
        {
            warnings.NoteUnconverted(stored.Meta, error);
        }
    }

    /// <summary>A schedule waits for its job, and then creates one for the latest time that has passed.</summary>
    private async Task DeliverAsync(PulledJob job, ReminderMeta meta, CancellationToken token)
    {
        // The job of the latest time follows at once, so the grain would get two ticks for one outage.
        if (_startedAt - job.TriggerTime >= meta.Period)
        {
            warnings.NoteSkipped(meta, PeriodsSince(job, meta), "no silo took them");
            return;
        }

        try
        {
            await CallAsync(meta, token).ConfigureAwait(false);
        }
        finally
        {
            if (PeriodsSince(job, meta) is > 1 and var count)
            {
                warnings.NoteSkipped(meta, count - 1, "an earlier tick was still waiting or running");
            }
        }
    }

    private long PeriodsSince(PulledJob job, ReminderMeta meta) =>
        (store.Time.GetUtcNow() - job.TriggerTime).Ticks / meta.Period.Ticks;

    private async Task CallAsync(ReminderMeta meta, CancellationToken token)
    {
        var grain = meta.GrainId;
        var status = new TickStatus(meta.First.UtcDateTime, meta.Period, store.Time.GetUtcNow().UtcDateTime);
        if (!hosts.AreCurrent(grain))
        {
            await Remindables.TickAsync(grains.GetGrain<IRemindable>(grain), meta.Name, status, token)
                .ConfigureAwait(false);
            return;
        }

        ActivatingTick.Begin(meta.Grain);
        await grains.GetGrain<IReminderExtension>(grain).ReceiveReminderAsync(meta.Name, status, token)
            .ConfigureAwait(false);
    }
}
