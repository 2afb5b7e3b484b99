using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Reminders;

namespace TimeMachine.Orleans;

/// <summary>Stores the reminders of one service as schedules in one collection. Those that release 0.2.0 stored stay
/// in the collections of their grains, where its silos find them.</summary>
internal sealed class ReminderStore(
    TimeMachineClient client, ReminderSettings settings, IOptions<ClusterOptions> cluster, IServiceProvider services)
{
    public static readonly TimeSpan PeriodMin = TimeSpan.FromSeconds(1);
    private const string VersionMismatch = "E004";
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

    public static DateTimeOffset RoundUp(DateTimeOffset time) => DateTimeOffset.FromUnixTimeMilliseconds(
        time.AddTicks(TimeSpan.TicksPerMillisecond - 1).ToUnixTimeMilliseconds());

    public bool Owns(ReminderMeta meta) => meta.Service is null ? settings.OwnsOlderReminders : meta.Service == Service;

    /// <summary>Returns the valid registration of a reminder; null if it has none.</summary>
    public async Task<StoredReminder?> FindAsync(GrainId grain, string name, CancellationToken token) =>
        (await ReadAsync(grain, name, token).ConfigureAwait(false)).Find(static one => !one.Meta.IsReserved);

    /// <summary>Returns all schedules of a reminder, the valid one first. There are two only if a silo of 0.2.0 has
    /// registered it again without finding it.</summary>
    public async Task<List<StoredReminder>> ReadAsync(GrainId grain, string name, CancellationToken token)
    {
        bool[] places = settings.OwnsOlderReminders ? [true, false] : [false];
        var found = await Task.WhenAll(places.Select(isOlder => ReadAtAsync(grain, name, isOlder, token)))
            .ConfigureAwait(false);
        return [.. found.OfType<StoredReminder>().Where(one => Owns(one.Meta))];
    }

    /// <summary>Returns whether this service may create a reminder where silos of 0.2.0 look for it.</summary>
    public async Task<bool> IsOlderPlaceFreeAsync(GrainId grain, string name, CancellationToken token) =>
        settings.OwnsOlderReminders
        && await ReadAtAsync(grain, name, isOlder: true, token).ConfigureAwait(false) is null;

    /// <summary>Lists the reminders of a grain, or of the whole service.</summary>
    public async Task<List<ReminderMeta>> ListAsync(GrainId? grain, CancellationToken token)
    {
        var prefix = grain is { } one ? ReminderNames.PrefixOf(one) : null;
        var current = _lists.ReadAsync(_collection, prefix, token);
        var older = settings.OwnsOlderReminders
            ? _lists.ReadOlderAsync(grain, token)
            : Task.FromResult(new List<ReminderMeta>());
        var both = await Task.WhenAll(older, current).ConfigureAwait(false);
        var valid = both.SelectMany(static list => list).Where(meta => Owns(meta) && !meta.IsReserved);
        return [.. valid.DistinctBy(static meta => (meta.Grain, meta.Name))];
    }

    /// <summary>Stores a grain's registration. Its first tick comes even if its time has just passed.</summary>
    public async Task RegisterAsync(ReminderMeta meta, bool isOlder, CancellationToken token)
    {
        var (collection, id) = PlaceOf(meta.GrainId, meta.Name, isOlder);
        var schedules = client.Schedules(collection);
        var stored = await schedules.PutAsync(SpecOf(meta, isOlder, meta.First), null, token).ConfigureAwait(false);
        if (stored.Next is not [{ At: var next }, ..] || next > meta.First)
        {
            // The first time may have passed while the request was on its way. A time gets only one job.
            await BackfillAsync(schedules, id, meta.First, token).ConfigureAwait(false);
        }

        await CancelOldTicksAsync(collection, stored, token).ConfigureAwait(false);
    }

    /// <summary>Stores a reminder from its next tick on. A reservation never ticks.</summary>
    /// <returns>Null if the condition does not hold.</returns>
    public async Task<StoredReminder?> TryPutAsync(ReminderMeta meta, ChangeOptions condition, CancellationToken token)
    {
        var spec = SpecOf(meta, isOlder: false, meta.IsReserved ? StartMax : meta.NextTick(Time.GetUtcNow()));
        try
        {
            var stored = await client.Schedules(_collection).PutAsync(spec, condition, token).ConfigureAwait(false);
            return new StoredReminder(meta, stored.Version, IsOlder: false);
        }
        catch (TimeMachineException refusal) when (refusal.Code == VersionMismatch)
        {
            return null;
        }
    }

    /// <summary>Deletes one version of a schedule; false if it was changed or deleted before.</summary>
    public async Task<bool> TryDeleteAsync(StoredReminder stored, CancellationToken token)
    {
        var (collection, id) = PlaceOf(stored.Meta.GrainId, stored.Meta.Name, stored.IsOlder);
        try
        {
            return await client.Schedules(collection).DeleteAsync(id, stored.IfUnchanged, token).ConfigureAwait(false);
        }
        catch (TimeMachineException refusal) when (refusal.Code == VersionMismatch)
        {
            return false;
        }
    }

    private (string Collection, string Id) PlaceOf(GrainId grain, string name, bool isOlder) => isOlder
        ? (ReminderNames.OlderCollectionOf(grain), ReminderNames.OlderIdOf(name))
        : (_collection, ReminderNames.IdOf(grain, name));

    private async Task<StoredReminder?> ReadAtAsync(GrainId grain, string name, bool isOlder, CancellationToken token)
    {
        var (collection, id) = PlaceOf(grain, name, isOlder);
        return await client.Schedules(collection).GetAsync(id, token).ConfigureAwait(false) is { } schedule
            ? new StoredReminder(ReminderMeta.Parse(schedule.Meta), schedule.Version, isOlder)
            : null;
    }

    private ScheduleSpec SpecOf(ReminderMeta meta, bool isOlder, DateTimeOffset start)
    {
        var period = meta.Period < PeriodMax ? meta.Period : PeriodMax;
        return new ScheduleSpec
        {
            Id = PlaceOf(meta.GrainId, meta.Name, isOlder).Id,
            Route = settings.Route,
            Meta = (meta with { Service = Service }).ToJson(isNested: !isOlder),
            Tags = ReminderNames.TagsOf(meta),
            Every = period,
            StartAt = start < StartMax ? RoundUp(start) : StartMax,
            Overlap = OverlapPolicy.Wait,
            KeepLast = 1,

            // A tick that keeps failing must not hold back the next one.
            ExpireAfter = period,
        };
    }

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
                await Task.Delay(BackfillPause, Time, token).ConfigureAwait(false);
            }
        }
    }

    /// <summary>The new ticks would otherwise wait for the backoff of a failed tick from before the update.</summary>
    private async Task CancelOldTicksAsync(string collection, Schedule schedule, CancellationToken token)
    {
        var jobs = client.Jobs(collection);
        foreach (var id in schedule.OpenJobs)
        {
            if (await jobs.GetAsync(id, token).ConfigureAwait(false) is { State: JobState.Retrying, Meta: { } meta }
                && ReminderMeta.Parse(meta).Timing != ReminderMeta.Parse(schedule.Meta).Timing)
            {
                await jobs.CancelAsync(id, cancellationToken: token).ConfigureAwait(false);
            }
        }
    }
}
