using System.Collections.Concurrent;
using System.Globalization;
using Orleans.Concurrency;

namespace TimeMachine.Orleans;

/// <summary>The versions of the deadlines that one activation has set, and has not changed since. No other activation
/// can have changed them either, so their jobs need no read when they arrive. Thread-safe.</summary>
internal sealed class KnownDeadlines
{
    private readonly ConcurrentDictionary<(string Collection, string Id), long> _versions = new(1, 1);

    /// <summary>Call it in the grain's context.</summary>
    /// <returns>Null for a stateless worker, which has several activations at once.</returns>
    public static KnownDeadlines? Of(IGrainContext grain)
    {
        var known = grain.GetComponent<KnownDeadlines>();
        if (known is null && grain.GrainInstance?.GetType().IsDefined(typeof(StatelessWorkerAttribute), true) == false)
        {
            known = new();
            grain.SetComponent(known);
        }

        return known;
    }

    public void Add(string collection, JobChange job) => _versions[(collection, job.Id)] = job.Version;

    public void Forget(string collection, string id) => _versions.TryRemove((collection, id), out _);

    /// <summary>Returns whether an attempt has the known version. A repeated attempt is no longer known.</summary>
    /// <remarks>The <c>webhook-id</c> ends with the version and a salt.</remarks>
    public bool TryTake(GrainJobAttempt attempt) =>
        _versions.TryRemove((attempt.DeadlineCollection!, attempt.JobId), out var version)
        && attempt.WebhookId.Split('_') is [.., var part, _]
        && part == version.ToString(CultureInfo.InvariantCulture);
}
