namespace TimeMachine.Orleans;

/// <summary>Passes the jobs of reminders to their grains.</summary>
internal sealed class ReminderTicks(
    ReminderStore store, OlderReminders older, ReminderHosts hosts, IGrainFactory grains, OrleansReminders orleans)
{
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

        // A restore, or a silo of 0.5.0, may have written the older place after the search.
        if (ReminderNames.IsOlder(job.Collection))
        {
            await older.MoveAsync(grain, meta.Name, token).ConfigureAwait(false);
        }

        var stored = await store.FindAsync(grain, meta.Name, token).ConfigureAwait(false);
        if (stored?.Meta.Timing != meta.Timing)
        {
            return JobOutcome.Done;
        }

        // An interrupted import or export leaves a reminder in both places. Orleans then delivers its ticks.
        var row = await orleans.FindAsync(grain, meta.Name, token).ConfigureAwait(false);
        if (row?.Timing != meta.Timing)
        {
            await CallAsync(meta, token).ConfigureAwait(false);
        }

        return JobOutcome.Done;
    }

    private Task CallAsync(ReminderMeta meta, CancellationToken token)
    {
        var grain = meta.GrainId;
        var status = new TickStatus(meta.First.UtcDateTime, meta.Period, store.Time.GetUtcNow().UtcDateTime);
        return hosts.AreCurrent(grain)
            ? grains.GetGrain<IReminderExtension>(grain).ReceiveReminderAsync(meta.Name, status, token)
            : grains.GetGrain<IRemindable>(grain).ReceiveReminder(meta.Name, status, token);
    }
}
