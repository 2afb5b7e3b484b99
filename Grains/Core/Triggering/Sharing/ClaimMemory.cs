namespace TimeMachine.Core.Triggering;

/// <summary>Divides the memory for the metas of open claims among databases and routes.</summary>
/// <remarks>A database holds at most as many bytes as are free, and a route at most as many as it leaves to its
/// database. Parts of a database's share are kept for the first claim of each route, and for routes that respond.
/// </remarks>
internal sealed class ClaimMemory(long bytesMax)
{
    /// <summary>Jobs up to this size never wait for memory. The number of claims bounds them.</summary>
    public const int SmallBytesMax = 4 * 1024;

    private long _largeBytes;

    /// <summary>The metas of all open claims, including the small ones.</summary>
    public long Bytes { get; private set; }

    /// <summary>Whether a route may claim a job of this size from a pool.</summary>
    public bool HasRoom(RouteQueue route, ClaimPool pool, int bytes)
    {
        if (bytes <= SmallBytesMax || _largeBytes == 0)
        {
            return true;
        }

        var freeBytes = bytesMax - _largeBytes;
        var databaseBytes = route.Database.LargeBytes;
        var keptBytes = (freeBytes + databaseBytes) / 8 * KeptEighths(route, pool);
        return route.LargeBytes + bytes <= freeBytes - databaseBytes - keptBytes;
    }

    public void Take(RouteQueue route, int bytes) => Add(route, bytes, sign: 1);

    public void Free(RouteQueue route, int bytes) => Add(route, bytes, sign: -1);

    /// <summary>Returns the part of its database's share that a route's next claim must leave free.</summary>
    private static int KeptEighths(RouteQueue route, ClaimPool pool)
    {
        var forFirstClaims = route.LargeBytes == 0 ? 0 : 3;
        var forQuickRoutes = pool is ClaimPool.Quick or ClaimPool.Lease ? 0 : 1;
        return forFirstClaims + forQuickRoutes;
    }

    private void Add(RouteQueue route, int bytes, int sign)
    {
        var change = sign * bytes;
        Bytes += change;
        if (bytes > SmallBytesMax)
        {
            _largeBytes += change;
            route.LargeBytes += change;
            route.Database.LargeBytes += change;
        }
    }
}
