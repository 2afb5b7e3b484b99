namespace TimeMachine.Core.Triggering;

/// <summary>Divides a node's claims, and so its connections, among databases and routes.</summary>
/// <remarks>A claim cannot be revoked while it waits for a response, so some claims always stay free for later jobs: a
/// database holds at most as many claims as are free. A route is slow if it holds a claim for a long time or has had no
/// response yet. Slow routes hold at most half of their database's share, and half of the node's claims. They can
/// exceed that if quick routes become slow. Other slow routes may then still use a sixteenth of the free claims,
/// because every new route starts as slow.</remarks>
internal sealed class ClaimShares(int claimsMax)
{
    /// <summary>The number of claims that hold a slot.</summary>
    public int ClaimCount { get; private set; }

    /// <summary>The part of <see cref="ClaimCount"/> that belongs to slow routes.</summary>
    public int SlowCount { get; private set; }

    public bool IsFull => ClaimCount >= claimsMax - (claimsMax / 16);

    /// <summary>How many more claims a database may make for its quick or its slow routes.</summary>
    public int RoomOf(DatabaseShare database, bool isSlow)
    {
        var share = Math.Min(database.ClaimsMax, Half(database.ClaimCount + claimsMax - ClaimCount));
        var room = share - database.ClaimCount;
        if (!isSlow)
        {
            return room;
        }

        var freeForSlow = Math.Max(Half(claimsMax) - SlowCount, (claimsMax - ClaimCount) / 16);
        var roomOfSlow = Math.Min(Half(share), Half(database.SlowCount + freeForSlow)) - database.SlowCount;
        return Math.Min(room, roomOfSlow);
    }

    /// <summary>Whether a route may make one more claim. A slow route must not hold more claims than the slow routes of
    /// its database have left.</summary>
    public bool HasRoom(RouteQueue route)
    {
        var room = RoomOf(route.Database, route.IsSlow);
        return room > 0 && (!route.IsSlow || route.ClaimCount <= room);
    }

    public void Take(RouteQueue route) => Add(route, 1);

    public void Free(RouteQueue route) => Add(route, -1);

    public void SetSlow(RouteQueue route, bool isSlow)
    {
        if (route.IsSlow != isSlow)
        {
            route.IsSlow = isSlow;
            var change = isSlow ? route.ClaimCount : -route.ClaimCount;
            SlowCount += change;
            route.Database.SlowCount += change;
            if (route.IsActive)
            {
                route.Database.Add(route);
            }
        }
    }

    private void Add(RouteQueue route, int change)
    {
        ClaimCount += change;
        route.ClaimCount += change;
        route.Database.ClaimCount += change;
        if (route.IsSlow)
        {
            SlowCount += change;
            route.Database.SlowCount += change;
        }
    }

    private static int Half(int count) => (count + 1) / 2;
}
