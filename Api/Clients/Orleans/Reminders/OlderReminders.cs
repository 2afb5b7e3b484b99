using Microsoft.Extensions.Logging;

namespace TimeMachine.Orleans;

/// <summary>Moves the reminders that release 0.2.0 stored in a collection for each grain into the
/// <see cref="ReminderStore"/>. The first use in a silo starts a search for them. Until that has ended, each call moves
/// its own reminder first. Afterwards, calls cost nothing. Thread-safe.</summary>
/// <remarks>If a reminder is in both places, the older place is valid, as it is for a silo of 0.5.0, unless it is
/// paused.</remarks>
internal sealed partial class OlderReminders(
    TimeMachineClient client,
    ReminderStore store,
    ReminderHosts hosts,
    ReminderSettings settings,
    ILogger<OlderReminders> log) : IDisposable
{
    private const int ParallelMax = 32;
    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource _closed = new();
    private readonly ReminderLists _lists = new(client);
    private bool _hasBegun;
    private volatile bool _areMoved;

    /// <summary>Call it before a reminder is read or changed.</summary>
    /// <param name="grain">Its grain.</param>
    /// <param name="name">Its name; null for all reminders of the grain.</param>
    /// <param name="token">Cancels the wait.</param>
    public Task PrepareAsync(GrainId grain, string? name, CancellationToken token)
    {
        if (_areMoved)
        {
            return Task.CompletedTask;
        }

        if (!Interlocked.Exchange(ref _hasBegun, true))
        {
            // The search must not inherit the context or the trace of a grain call.
            ThreadPool.UnsafeQueueUserWorkItem(closed => _ = SearchAsync(closed), _closed.Token, preferLocal: false);
        }

        return name is null
            ? MoveEachAsync(client.Schedules(ReminderNames.OlderCollectionOf(grain)).ListAsync(token), token)
            : MoveAsync(grain, name, token);
    }

    public async Task MoveAllAsync(CancellationToken token)
    {
        await MoveEachAsync(_lists.ReadOutsideAsync(ReminderNames.CollectionPrefix, token), token)
            .ConfigureAwait(false);
        _areMoved = true;
    }

    public Task MoveAsync(GrainId grain, string name, CancellationToken token) =>
        MoveAsync(ReminderNames.OlderCollectionOf(grain), ReminderNames.OlderIdOf(name), token);

    public void Dispose()
    {
        _closed.Cancel();
        _closed.Dispose();
    }

    private async Task SearchAsync(CancellationToken closed)
    {
        while (!_areMoved && !closed.IsCancellationRequested)
        {
            try
            {
                await MoveAllAsync(closed).ConfigureAwait(false);
            }
            catch (Exception error) when (!closed.IsCancellationRequested)
            {
                LogFailed(error);
                await Task.Delay(RetryPause, store.Time, closed).ConfigureAwait(false);
            }
        }
    }

    private Task MoveEachAsync(IAsyncEnumerable<Schedule> listed, CancellationToken token) => Parallel.ForEachAsync(
        listed.Where(schedule => ReminderNames.IsOlder(schedule.Collection) && IsOwn(schedule)),
        new ParallelOptions { MaxDegreeOfParallelism = ParallelMax, CancellationToken = token },
        (schedule, stop) => new ValueTask(MoveAsync(schedule.Collection!, schedule.Id!, stop)));

    /// <summary>Reserves the new id before it reads the older schedule again. If another silo has finished the move,
    /// and the grain has changed its reminder since, either that read finds nothing, or the put fails.</summary>
    private async Task MoveAsync(string collection, string id, CancellationToken token)
    {
        var schedules = client.Schedules(collection);
        while (await schedules.GetAsync(id, token).ConfigureAwait(false) is { } found && IsOwn(found))
        {
            if (await store.ReadOrReserveAsync(ReminderMeta.Parse(found.Meta), token).ConfigureAwait(false)
                is not { } target)
            {
                continue;
            }

            if (await schedules.GetAsync(id, token).ConfigureAwait(false) is not { } older)
            {
                if (target.Meta.IsReserved)
                {
                    await store.TryDeleteAsync(target, token).ConfigureAwait(false);
                }

                return;
            }

            if (await store.TryContinueAsync(older, target, token).ConfigureAwait(false))
            {
                await store.TryDeleteAsync(collection, id, older.Version, token).ConfigureAwait(false);
            }
        }
    }

    /// <summary>A reminder without a <c>ServiceId</c> belongs to the service that takes its ticks.</summary>
    private bool IsOwn(Schedule older)
    {
        var meta = ReminderMeta.Parse(older.Meta);
        return meta.Service is null
            ? (older.Route == settings.Route || older.Route == settings.FormerRoute) && hosts.IsKnown(meta.GrainId)
            : meta.Service == store.Service;
    }

    [LoggerMessage(LogLevel.Warning, "The search for reminders of release 0.2.0 has failed. It runs again later.")]
    private partial void LogFailed(Exception error);
}
