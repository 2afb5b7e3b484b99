using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Activities;

/// <summary>The names of the workers that have called this node lately, by route. It is only shown. Thread-safe.
/// </summary>
internal sealed class WorkerRoster(TimeProvider time)
{
    /// <summary>A route lists only the workers that have called last.</summary>
    public const int NamesMax = 100;

    /// <summary>Longer than a pull waits, so an idle worker stays listed.</summary>
    private static readonly TimeSpan Remembered = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly Dictionary<RouteKey, Dictionary<string, long>> _seenAt = [];
    private long _sweptAt;

    /// <summary>Notes a call for a route that exists, so the cluster's limit of routes bounds the memory.</summary>
    public void Note(RouteKey route, string? worker)
    {
        lock (_gate)
        {
            Sweep();
            if (!_seenAt.TryGetValue(route, out var names))
            {
                _seenAt.Add(route, names = []);
            }

            names[worker ?? "unnamed"] = time.GetTimestamp();
            if (names.Count > NamesMax)
            {
                names.Remove(names.MinBy(static name => name.Value).Key);
            }
        }
    }

    public List<string> Of(RouteKey route)
    {
        lock (_gate)
        {
            return _seenAt.TryGetValue(route, out var names)
                ? [.. names.Where(name => IsRecent(name.Value)).Select(static name => name.Key)]
                : [];
        }
    }

    /// <summary>Returns the workers of a database by the id of their route.</summary>
    public Dictionary<string, List<string>> Of(string database)
    {
        lock (_gate)
        {
            return _seenAt.Keys.Where(route => route.Database == database).ToDictionary(static route => route.Id, Of);
        }
    }

    private bool IsRecent(long at) => time.GetElapsedTime(at) < Remembered;

    private void Sweep()
    {
        if (IsRecent(_sweptAt))
        {
            return;
        }

        _sweptAt = time.GetTimestamp();
        foreach (var (route, names) in _seenAt)
        {
            names.Where(name => !IsRecent(name.Value)).ToList().ForEach(name => names.Remove(name.Key));
            if (names.Count == 0)
            {
                _seenAt.Remove(route);
            }
        }
    }
}
