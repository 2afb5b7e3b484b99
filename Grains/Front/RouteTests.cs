using TimeMachine.Core.Jobs;

namespace TimeMachine.Grains.Front;

/// <summary>Limits the route tests of a node, because tests bypass the limits of their routes.</summary>
internal sealed class RouteTests(TimeProvider time)
{
    /// <summary>The maximum number of tests that are open or ended within <see cref="Pause"/>.</summary>
    private const int RecentMax = 128;

    /// <summary>The same limit per database, so that its unresponsive recipients cannot block others' tests.</summary>
    private const int DatabaseRecentMax = 8;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private readonly Lock _lock = new();
    private readonly Dictionary<RouteKey, long> _begun = [];

    /// <summary>Begins a test, unless the same route was tested within a second or there were too many tests.</summary>
    public bool TryBegin(RouteKey route)
    {
        lock (_lock)
        {
            foreach (var (tested, at) in _begun)
            {
                if (at != long.MaxValue && time.GetElapsedTime(at) >= Pause)
                {
                    _begun.Remove(tested);
                }
            }

            var database = route.Database;
            return _begun.Count < RecentMax
                && _begun.Keys.Count(tested => tested.Database == database) < DatabaseRecentMax
                && _begun.TryAdd(route, long.MaxValue);
        }
    }

    /// <summary>Ends a test: the next one of the route may begin a second later.</summary>
    public void End(RouteKey route)
    {
        lock (_lock)
        {
            _begun[route] = time.GetTimestamp();
        }
    }
}
