using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Schedules and cancels jobs together with the other changes of a context. Nothing happens until the context
/// is saved and its transaction is committed. It is a scoped service that writes into the context of its scope. For any
/// other context, use <see cref="JobOutboxFactory"/>.</summary>
/// <remarks>The changes of one job take effect in order, and so do the jobs of one lane. A schedule replaces an earlier
/// job with the same id. With tenants, the relay adds the tenant to the ids that this class takes and returns: see
/// <see cref="OutboxTenants{TContext}.IdsAreUnique"/>.</remarks>
public sealed class JobOutbox<TContext>(TContext context, JobTypes types, TimeProvider time)
    where TContext : DbContext
{
    private const int MetaBytesMax = 256 * 1024;
    private static readonly DateTimeOffset Earliest = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan AheadMax = TimeSpan.FromDays(36_500);

    /// <summary>An outbox that is created with <c>new</c> runs no middleware.</summary>
    internal JobSpecFactory Specs { get; init; } = new(types, []);

    internal ILogger Log { get; init; } = NullLogger.Instance;

    /// <summary>Schedules a job that is due after a delay from now, by this application's clock.</summary>
    /// <returns>The job's id; a new one if <paramref name="id"/> is null.</returns>
    /// <exception cref="ArgumentException">The cluster would refuse the id, time, size or tags, or a column is too
    /// short for the job.</exception>
    public string Schedule<T>(T job, TimeSpan after, string? id = null) =>
        Schedule(job, new NewJobOptions { Id = id, After = after });

    /// <summary>Schedules a job that is due at a time.</summary>
    /// <returns>The job's id; a new one if <paramref name="id"/> is null.</returns>
    /// <exception cref="ArgumentException">The cluster would refuse the id, time, size or tags, or a column is too
    /// short for the job.</exception>
    public string Schedule<T>(T job, DateTimeOffset at, string? id = null) =>
        Schedule(job, new NewJobOptions { Id = id, At = at });

    /// <summary>Schedules a job with tags or a lane. A delay counts from now, by this application's clock.</summary>
    /// <returns>The job's full id; a new one if the options have none.</returns>
    /// <exception cref="ArgumentException">The options have a mode or an expiry, the cluster would refuse the job, or a
    /// column is too short for it.</exception>
    public string Schedule<T>(T job, NewJobOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (options is not { Mode: null, ExpireAfter: null })
        {
            throw new ArgumentException("An outbox cannot store Mode or ExpireAfter.", nameof(options));
        }

        Delays.RequireFinite(options.After);
        var timed = options.At is null
            ? options with { At = time.GetUtcNow() + (options.After ?? TimeSpan.Zero), After = null }
            : options;
        var spec = Specs.Create(job, timed);
        if (spec is not { TriggerTime: { } due, Delay: null, Mode: null, ExpireAfter: null })
        {
            throw new InvalidOperationException(
                "A middleware has set Delay, Mode or ExpireAfter, or removed TriggerTime. An outbox cannot store it.");
        }

        // The cluster's refusal would come after the commit, when the caller cannot react any more.
        RequireInRange(due);
        if (System.Text.Encoding.UTF8.GetByteCount(spec.Meta) > MetaBytesMax)
        {
            throw new ArgumentException("The job is larger than 256 KiB as JSON.", nameof(job));
        }

        var id = spec.Id ?? Guid.CreateVersion7().ToString("N");
        var type = Specs.TypeOf(job);
        var entry = new OutboxEntry
        {
            Collection = type.CollectionOf(id),
            JobId = spec.Lane?.IdOf(id) ?? id,
            Route = spec.Route,
            Meta = spec.Meta,
            Tags = OutboxLanes.Join(OutboxTags.Format(spec.Tags), spec.Lane),
            TriggerTimeMs = due.AddTicks(TimeSpan.TicksPerMillisecond - 1).ToUnixTimeMilliseconds(),
            TraceParent = Activity.Current is { IdFormat: ActivityIdFormat.W3C } activity ? activity.Id : null,
        };
        Add(entry, type);
        if (options.Id is null)
        {
            UnsavedEntries.Of(context).Unnamed.Add(entry, options, Log);
        }

        return entry.JobId;
    }

    /// <summary>Cancels a job. The cancel reaches the cluster after the commit, so it can be too late. The job's
    /// handler must check whether the job is still wanted. A cancel that finds no job is logged.</summary>
    /// <exception cref="ArgumentException">The cluster would refuse the id, or the type declares a lane and the id has
    /// no key.</exception>
    public void Cancel<T>(string id)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        if (types.Of<T>().LaneOf is not null && JobLane.KeyOf(id) is null)
        {
            throw new ArgumentException(
                $"{typeof(T).Name} declares a lane, so pass the lane's key before the id. For a job that has no lane, "
                + "call CancelWithoutLane.",
                nameof(id));
        }

        CancelWithoutLane<T>(id);
    }

    /// <summary>Cancels a job that has no lane, although its type declares one. The rules are those of
    /// <see cref="Cancel{T}(string)"/>.</summary>
    /// <exception cref="ArgumentException">The cluster would refuse the id.</exception>
    public void CancelWithoutLane<T>(string id)
    {
        var type = types.Of<T>();
        Add(new OutboxEntry { Collection = type.CollectionOf(id), JobId = id }, type);
    }

    /// <summary>Cancels a job of a lane, by the lane's key and the id with which it was scheduled. The rules are those
    /// of the overload without a lane.</summary>
    /// <exception cref="ArgumentException">The cluster would refuse the key or the id.</exception>
    public void Cancel<T>(JobLane lane, string id) => Cancel<T>(types.Of<T>().IdOf(lane, id));

    private void RequireInRange(DateTimeOffset at)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(at, time.GetUtcNow() + AheadMax);
        ArgumentOutOfRangeException.ThrowIfLessThan(at, Earliest);
    }

    private void Add(OutboxEntry entry, JobType type)
    {
        _ = RestPath.Of(entry.JobId);
        if (entry.JobId.Length > OutboxEntry.NameLengthMax || entry.JobId.Any(char.IsControl))
        {
            throw new ArgumentException("An id has at most 256 characters, and no control characters.");
        }

        OutboxColumns.RequireFit(context.Model, entry);
        UnsavedEntries.Of(context).Add(entry, OutboxWatch.Of(types, type.Services!));
    }
}
