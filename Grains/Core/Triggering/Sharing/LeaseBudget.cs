using System.Runtime.InteropServices;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <summary>Divides the leases of a node, or of one vnode, among databases and routes. A lease may last a day, so some
/// always stay free: a database holds at most as many as are free. Its routes with few leases may exceed that share, up
/// to three quarters of the budget.</summary>
internal sealed class LeaseBudget
{
    /// <summary>A route has few leases if this many times its number are free.</summary>
    private const int FewFactor = 8;

    private const int DatabaseFactorMax = 3;
    private readonly Dictionary<DatabaseShare, int> _ofDatabase = [];
    private readonly Dictionary<RouteKey, int> _ofRoute = [];
    private int _count;

    public bool HasRoom(RouteQueue route, int leasesMax)
    {
        var freeCount = leasesMax - _count;
        if (_ofDatabase.GetValueOrDefault(route.Database) < freeCount)
        {
            return true;
        }

        return FewFactor * _ofRoute.GetValueOrDefault(route.Key) < freeCount && HasRoom(route.Database, leasesMax);
    }

    /// <summary>Returns whether a route of the database that has no lease may take one.</summary>
    public bool HasRoom(DatabaseShare database, int leasesMax) =>
        _ofDatabase.GetValueOrDefault(database) < DatabaseFactorMax * (leasesMax - _count);

    public void Add(RouteQueue route, int change)
    {
        _count += change;
        Add(_ofDatabase, route.Database, change);
        Add(_ofRoute, route.Key, change);
    }

    private static void Add<TKey>(Dictionary<TKey, int> counts, TKey key, int change)
        where TKey : notnull
    {
        ref var count = ref CollectionsMarshal.GetValueRefOrAddDefault(counts, key, out _);
        count += change;
        if (count == 0)
        {
            counts.Remove(key);
        }
    }
}
