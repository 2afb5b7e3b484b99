using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Reminders;

namespace TimeMachine.Orleans;

/// <summary>Stores the reminders of one service as schedules in one collection.</summary>
internal sealed class ReminderStore(
    TimeMachineClient client, ReminderSettings settings, IOptions<ClusterOptions> cluster, IServiceProvider services)
{
    public static readonly TimeSpan PeriodMin = TimeSpan.FromSeconds(1);
    private const string VersionMismatch = RequestError.VersionMismatch;
    private const int BackfillTriesMax = 20;
    private static readonly TimeSpan BackfillPause = TimeSpan.FromMilliseconds(250);

    /// <summary>The limits of a schedule. A reminder beyond them ticks in a century at the earliest.</summary>
    private static readonly TimeSpan PeriodMax = TimeSpan.FromDays(36_525);
    private static readonly DateTimeOffset StartMax = new(2399, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly ReminderLists _lists = new(client);
    private readonly string _collection = ReminderNames.CollectionOf(cluster.Value.ServiceId);

    public TimeProvider Time { get; } = services.GetKeyedService<TimeProvider>(ReminderTimeProviderNames.Reminders)
        ?? services.GetRequiredService<TimeProvider>();

    public string Service => cluster.Value.ServiceId;

    private SchedulesClient Schedules => client.Schedules(_collection);

    public static DateTimeOffset RoundUp(DateTimeOffset time) => DateTimeOffset.FromUnixTimeMilliseconds(
        time.AddTicks(TimeSpan.TicksPerMillisecond - 1).ToUnixTimeMilliseconds());

    /// <summary>Returns the registration of a reminder; null if it has none.</summary>
    public async Task<StoredReminder?> FindAsync(GrainId grain, string name, CancellationToken token) =>
        await ReadAsync(grain, name, token).ConfigureAwait(false) is { Meta.IsReserved: false } stored ? stored : null;

    /// <summary>Returns the registration of a reminder, or its reservation; null if it has neither.</summary>
    public async Task<StoredReminder?> ReadAsync(GrainId grain, string name, CancellationToken token) =>
        await Schedules.GetAsync(ReminderNames.IdOf(grain, name), token).ConfigureAwait(false) is { } schedule
            ? StoredReminder.Of(schedule)
            : null;

    /// <summary>Like <see cref="ReadAsync"/>, but reserves the id if it is free.</summary>
    /// <returns>Null if another process has taken the id meanwhile.</returns>
    public async Task<StoredReminder?> ReadOrReserveAsync(ReminderMeta meta, CancellationToken token) =>
        await ReadAsync(meta.GrainId, meta.Name, token).ConfigureAwait(false)
        ?? await TryPutAsync(meta with { IsReserved = true }, new() { IfAbsent = true }, token).ConfigureAwait(false);

    /// <summary>Lists the reminders of a grain, or of the whole service.</summary>
    public ValueTask<List<StoredReminder>> ListAsync(GrainId? grain, CancellationToken token) =>
        _lists.ReadAsync(_collection, grain is { } one ? ReminderNames.PrefixOf(one) : null, token)
            .Select(StoredReminder.Of)
            .Where(static stored => !stored.Meta.IsReserved)
            .ToListAsync(token);

    /// <summary>Stores a grain's registration. Its first tick comes even if its time has just passed.</summary>
    public async Task<StoredReminder> RegisterAsync(ReminderMeta meta, CancellationToken token)
    {
        var stored = await Schedules.PutAsync(SpecOf(meta, meta.First), null, token).ConfigureAwait(false);
        await CatchUpAsync(stored, meta.First, token).ConfigureAwait(false);
        return new StoredReminder(meta, stored.Version);
    }

    /// <summary>Converts a schedule of release 0.5.0, whose ticks expire after a period. It keeps its times, its route
    /// and its pause.</summary>
    /// <exception cref="TimeMachineException">For example, the reminder was changed or removed meanwhile.</exception>
    public Task ConvertAsync(StoredReminder stored, CancellationToken token)
    {
        var patch = new SchedulePatch
        {
            Meta = JsonOf(stored.Meta),
            ReplaceRetries = true,
            Reset = ["expire_after_ms"],
        };
        var id = ReminderNames.IdOf(stored.Meta.GrainId, stored.Meta.Name);
        return Schedules.PatchAsync(id, patch, stored.IfUnchanged, token);
    }

    /// <summary>Stores a reminder from its next tick on. A reservation never ticks.</summary>
    /// <returns>Null if the condition does not hold.</returns>
    public async Task<StoredReminder?> TryPutAsync(ReminderMeta meta, ChangeOptions condition, CancellationToken token)
    {
        var spec = SpecOf(meta, meta.IsReserved ? StartMax : meta.NextTick(Time.GetUtcNow()));
        var stored = await TryPutAsync(spec, condition, token).ConfigureAwait(false);
        return stored is null ? null : new StoredReminder(meta, stored.Version);
    }

    /// <summary>Continues a reminder's schedule from another collection, with its next time or its pause.</summary>
    /// <returns>False if the target has changed meanwhile.</returns>
    public async Task<bool> TryContinueAsync(Schedule other, StoredReminder target, CancellationToken token)
    {
        // A restore brings a schedule back paused that was moved before. It must not replace the living reminder.
        var isPaused = other.State == ScheduleState.Paused;
        if (isPaused && !target.Meta.IsReserved)
        {
            return true;
        }

        // The list of next times lacks one whose job has just been created, and that job ends with its schedule.
        // A tick that is due at this instant still comes from the other schedule.
        var meta = ReminderMeta.Parse(other.Meta);
        var future = meta.NextTick(Time.GetUtcNow().AddTicks(1));
        var start = other.Next.Select(static next => next.At).Append(future).Min();
        var spec = SpecOf(meta, start);
        try
        {
            var version = isPaused
                ? (await Schedules.PauseAsync(spec.Id!, target.IfUnchanged, token).ConfigureAwait(false)).Version
                : target.Version;
            var stored = await Schedules.PutAsync(spec, new() { IfVersion = version }, token).ConfigureAwait(false);
            await CatchUpAsync(stored, start, token).ConfigureAwait(false);
            return true;
        }
        catch (TimeMachineException refusal) when (refusal.Code == VersionMismatch)
        {
            return false;
        }
    }

    /// <summary>Deletes one version of a reminder; false if it was changed or deleted before.</summary>
    public Task<bool> TryDeleteAsync(StoredReminder stored, CancellationToken token) =>
        TryDeleteAsync(stored.Meta.GrainId, stored.Meta.Name, stored.Version, token);

    /// <inheritdoc cref="TryDeleteAsync(StoredReminder, CancellationToken)"/>
    public Task<bool> TryDeleteAsync(GrainId grain, string name, long version, CancellationToken token) =>
        TryDeleteAsync(_collection, ReminderNames.IdOf(grain, name), version, token);

    /// <summary>Deletes one version of a schedule; false if it was changed or deleted before.</summary>
    public async Task<bool> TryDeleteAsync(string collection, string id, long version, CancellationToken token)
    {
        try
        {
            return await client.Schedules(collection).DeleteAsync(id, new() { IfVersion = version }, token)
                .ConfigureAwait(false);
        }
        catch (TimeMachineException refusal) when (refusal.Code == VersionMismatch)
        {
            return false;
        }
    }

    private async Task<Schedule?> TryPutAsync(ScheduleSpec spec, ChangeOptions condition, CancellationToken token)
    {
        try
        {
            return await Schedules.PutAsync(spec, condition, token).ConfigureAwait(false);
        }
        catch (TimeMachineException refusal) when (refusal.Code == VersionMismatch)
        {
            return null;
        }
    }

    private ScheduleSpec SpecOf(ReminderMeta meta, DateTimeOffset start)
    {
        var period = meta.Period < PeriodMax ? meta.Period : PeriodMax;
        return new ScheduleSpec
        {
            Id = ReminderNames.IdOf(meta.GrainId, meta.Name),
            Route = settings.Route,
            Meta = JsonOf(meta),
            Tags = ReminderNames.TagsOf(meta),
            Every = period,
            StartAt = start < StartMax ? RoundUp(start) : StartMax,
            KeepLast = 1,

            // A tick may register its own reminder again, and the new first tick must not be skipped.
            Overlap = OverlapPolicy.Wait,

            // A tick that keeps failing must not hold back the next one.
            ReplaceRetries = true,
        };
    }

    private string JsonOf(ReminderMeta meta) =>
        (meta with { Service = Service, StoredAt = RoundUp(Time.GetUtcNow()) }).ToJson();

    /// <summary>The first time may have passed while the request was on its way. A time gets only one job.</summary>
    private Task CatchUpAsync(Schedule stored, DateTimeOffset first, CancellationToken token) =>
        stored.State == ScheduleState.Paused || (stored.Next is [var next, ..] && next.At <= first)
            ? Task.CompletedTask
            : BackfillAsync(stored.Id!, first, token);

    /// <summary>A node whose clock is behind the leader's refuses the time until it has reached it too.</summary>
    private async Task BackfillAsync(string id, DateTimeOffset at, CancellationToken token)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                await Schedules.BackfillAsync(id, at, at, token).ConfigureAwait(false);
                return;
            }
            catch (TimeMachineException error) when (error.Error.Details?.Field == "to" && tries < BackfillTriesMax)
            {
                await Task.Delay(BackfillPause, Time, token).ConfigureAwait(false);
            }
        }
    }
}
