using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Reminders;
using Orleans.Timers;

namespace TimeMachine.Orleans;

/// <summary>Stores each reminder as a schedule, and passes its jobs to the grain.</summary>
/// <remarks>Each grain has a collection, so that listing its reminders reads no others.</remarks>
internal sealed class ScheduledReminders(TimeMachineClient client, IGrainFactory grains, IServiceProvider services)
    : IReminderRegistry
{
    public const string Route = "reminders";
    private const int HashBytes = 16;
    private const int BackfillTriesMax = 20;
    private static readonly TimeSpan BackfillPause = TimeSpan.FromMilliseconds(250);

    private readonly TimeProvider _time = services.GetKeyedService<TimeProvider>(ReminderTimeProviderNames.Reminders)
        ?? services.GetRequiredService<TimeProvider>();

    public Task<IGrainReminder> RegisterOrUpdateReminder(
        GrainId callingGrainId, string reminderName, TimeSpan dueTime, TimeSpan period) =>
        RegisterOrUpdateReminder(callingGrainId, reminderName, dueTime, period, CancellationToken.None);

    public async Task<IGrainReminder> RegisterOrUpdateReminder(
        GrainId callingGrainId,
        string reminderName,
        TimeSpan dueTime,
        TimeSpan period,
        CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(reminderName);
        ArgumentOutOfRangeException.ThrowIfLessThan(dueTime, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(period, TimeSpan.FromSeconds(1));
        var exact = _time.GetUtcNow() + dueTime + TimeSpan.FromTicks(TimeSpan.TicksPerMillisecond - 1);
        var first = DateTimeOffset.FromUnixTimeMilliseconds(exact.ToUnixTimeMilliseconds());
        var spec = new ScheduleSpec
        {
            Id = HashOf(reminderName),
            Route = Route,
            Meta = JsonSerializer.Serialize(
                new ReminderMeta($"{callingGrainId}", reminderName, first, period), JsonSerializerOptions.Web),
            Every = period,
            StartAt = first,
            Overlap = OverlapPolicy.Wait,
            KeepLast = 1,

            // A tick that keeps failing must not hold back the next one.
            ExpireAfter = period,
        };
        var schedules = SchedulesOf(callingGrainId);
        var stored = await schedules.PutAsync(spec, null, cancellationToken).ConfigureAwait(false);
        if (stored.Next is not [{ At: var next }, ..] || next > first)
        {
            // The first time may have passed while the request was on its way. A time gets only one job.
            await BackfillAsync(schedules, spec.Id, first, cancellationToken).ConfigureAwait(false);
        }

        await CancelOldTicksAsync(callingGrainId, stored, cancellationToken).ConfigureAwait(false);
        return new Reminder(reminderName);
    }

    public Task UnregisterReminder(GrainId callingGrainId, IGrainReminder reminder) =>
        UnregisterReminder(callingGrainId, reminder, CancellationToken.None);

    public Task UnregisterReminder(GrainId callingGrainId, IGrainReminder reminder, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(reminder);
        return SchedulesOf(callingGrainId).DeleteAsync(HashOf(reminder.ReminderName), null, cancellationToken);
    }

    public Task<IGrainReminder?> GetReminder(GrainId callingGrainId, string reminderName) =>
        GetReminder(callingGrainId, reminderName, CancellationToken.None);

    public async Task<IGrainReminder?> GetReminder(
        GrainId callingGrainId, string reminderName, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(reminderName);
        var meta = await FindAsync(callingGrainId, reminderName, cancellationToken).ConfigureAwait(false);
        return meta is null ? null : new Reminder(reminderName);
    }

    public Task<List<IGrainReminder>> GetReminders(GrainId callingGrainId) =>
        GetReminders(callingGrainId, CancellationToken.None);

    public Task<List<IGrainReminder>> GetReminders(GrainId callingGrainId, CancellationToken cancellationToken) =>
        SchedulesOf(callingGrainId).ListAsync(cancellationToken)
            .Select(static IGrainReminder (schedule) => new Reminder(MetaOf(schedule.Meta).Name))
            .ToListAsync(cancellationToken).AsTask();

    /// <summary>Calls the grain of a due tick, unless its reminder was changed or removed.</summary>
    public async Task<JobResult> TickAsync(PulledJob job, CancellationToken cancellationToken)
    {
        var meta = MetaOf(job.Meta);
        var grain = GrainId.Parse(meta.Grain);
        if (meta == await FindAsync(grain, meta.Name, cancellationToken).ConfigureAwait(false))
        {
            var status = new TickStatus(meta.First.UtcDateTime, meta.Period, _time.GetUtcNow().UtcDateTime);
            await grains.GetGrain<IRemindable>(grain).ReceiveReminder(meta.Name, status, cancellationToken)
                .ConfigureAwait(false);
        }

        return JobResult.Done;
    }

    /// <summary>The ids of grains and the names of reminders may be longer than the names of the cluster.</summary>
    private static string HashOf(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, HashBytes);

    private static ReminderMeta MetaOf(string json) =>
        JsonSerializer.Deserialize<ReminderMeta>(json, JsonSerializerOptions.Web)
        ?? throw new JsonException("The meta is null, and not a reminder.");

    private async Task<ReminderMeta?> FindAsync(GrainId grain, string name, CancellationToken cancellationToken) =>
        await SchedulesOf(grain).GetAsync(HashOf(name), cancellationToken).ConfigureAwait(false) is { } schedule
            ? MetaOf(schedule.Meta)
            : null;

    /// <summary>A node whose clock is behind the leader's refuses the time until it has reached it too.</summary>
    private async Task BackfillAsync(SchedulesClient schedules, string id, DateTimeOffset at, CancellationToken token)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                await schedules.BackfillAsync(id, at, at, token).ConfigureAwait(false);
                return;
            }
            catch (TimeMachineException error) when (error.Error.Details?.Field == "to" && tries < BackfillTriesMax)
            {
                await Task.Delay(BackfillPause, _time, token).ConfigureAwait(false);
            }
        }
    }

    /// <summary>The new ticks would otherwise wait for the backoff of a failed tick from before the update.</summary>
    private async Task CancelOldTicksAsync(GrainId grain, Schedule schedule, CancellationToken token)
    {
        var jobs = client.Jobs(CollectionOf(grain));
        foreach (var id in schedule.OpenJobs)
        {
            if (await jobs.GetAsync(id, token).ConfigureAwait(false) is { State: JobState.Retrying, Meta: { } meta }
                && MetaOf(meta) != MetaOf(schedule.Meta))
            {
                await jobs.CancelAsync(id, cancellationToken: token).ConfigureAwait(false);
            }
        }
    }

    private static string CollectionOf(GrainId grain) => $"reminders-{HashOf($"{grain}")}";

    private SchedulesClient SchedulesOf(GrainId grain) => client.Schedules(CollectionOf(grain));
}
