using TimeMachine.Core.Budgets;

namespace TimeMachine.Core.Triggering;

/// <summary>Divides a node's claims, and so its connections, among databases and routes.</summary>
/// <remarks>A claim cannot be revoked while it waits for a response, so some claims always stay free for later jobs. A
/// database holds at most its <see cref="FairShare"/>. Within this share, and within the node, each
/// <see cref="ClaimPool"/> whose claims may last long has a limit: a quarter for trials, a quarter for unearned claims,
/// and half for slow and unearned ones together. The rest is left to routes that respond at the moment.
/// <para>Enough untried routes fill any trial pool until they time out. So it has a reserve of an eighth, which opens
/// evenly over the longest timeout. Half of the open part is kept for routes that have only just begun to wait.</para>
/// </remarks>
internal sealed class ClaimShares(TriggerContext context)
{
    /// <summary>A route responds at the moment if its last response is younger than this.</summary>
    private const int RespondingMs = 100;

    /// <summary>A route has just begun to wait if it has waited for less than this.</summary>
    private const int NewcomerMs = 2_000;

    private const int ReserveOpensInMs = 60_000;
    private readonly ClaimCounts _claims = new();
    private readonly LeaseBudget _leases = new();

    /// <summary>The number of claims that hold a slot.</summary>
    public int ClaimCount => _claims.Total + _claims[ClaimPool.Lease];

    public int WebhookCount => _claims.Total;

    public int LeaseCount => _claims.LeaseCount;

    public bool IsFull => FreeCount <= ClaimsMax / 16;

    private int ClaimsMax => context.Options.ClaimsMax;

    private int LeasesMax => Math.Min(context.Options.LeasesMax, context.Options.LeasesPerVNodeMax * context.LedCount);

    private int FreeCount => ClaimsMax - _claims.Total;

    /// <summary>Returns the pool of a route's next claim.</summary>
    /// <remarks>Idle routes may all have fallen silent together, so they count as quick only while few claims are.
    /// </remarks>
    public ClaimPool PoolOf(RouteQueue route) => route.Standing switch
    {
        _ when route.IsPull => ClaimPool.Lease,
        var standing when route.ClaimCount >= standing.Allowance => ClaimPool.Unearned,
        { IsSlow: true } => ClaimPool.Slow,
        { RespondedAt: { } at } when context.Now - at < RespondingMs
            || route.Database.Claims[ClaimPool.Quick] < Quarter(ShareOf(route.Database)) => ClaimPool.Quick,
        _ => ClaimPool.Trial,
    };

    /// <summary>Returns the route that may use a pool next; null if none waits, or the pool has no room.</summary>
    public RouteQueue? NextOf(DatabaseShare database, ClaimPool pool)
    {
        if (database.Oldest(pool) is not { } oldest)
        {
            return null;
        }

        if (pool == ClaimPool.Trial)
        {
            var hasRoom = QuarterRoom(database, pool) > 0;
            database.TrialsFullSince = hasRoom ? null : database.TrialsFullSince ?? context.Now;
        }

        var isFull = RoomOf(database, pool, isNewcomer: false) <= 0;
        database.SetFull(pool, isFull);
        if (!isFull)
        {
            return oldest;
        }

        var mayUseReserve = pool == ClaimPool.Trial && HasNewcomer(database);
        return mayUseReserve && RoomOf(database, pool, isNewcomer: true) > 0 ? database.Newest(pool) : null;
    }

    /// <summary>Whether a route waits that may use all of the reserve as it opens.</summary>
    public bool HasNewcomer(DatabaseShare database) =>
        database.Newest(ClaimPool.Trial) is { } route && IsNewcomer(route);

    /// <summary>Whether the pool of a route's next claim has room, whatever the route holds already.</summary>
    public bool HasPoolRoom(RouteQueue route) => RoomOf(route.Database, PoolOf(route), IsNewcomer(route)) > 0;

    /// <summary>Whether a route may make one more claim. It must not hold more claims than it leaves to others. Only a
    /// quick route may use up the configured limit of its database.</summary>
    public bool HasRoom(RouteQueue route)
    {
        if (route.IsPull)
        {
            return _leases.HasRoom(route, LeasesMax);
        }

        var database = route.Database;
        var pool = PoolOf(route);
        var room = RoomOf(database, pool, IsNewcomer(route));
        var leftCount = pool is ClaimPool.Slow or ClaimPool.Unearned
            ? room
            : FairShareOf(database) - database.Claims.Total;
        return room > 0 && route.ClaimCount <= leftCount;
    }

    /// <returns>The pool from which the claim was taken.</returns>
    public ClaimPool Take(RouteQueue route)
    {
        var pool = PoolOf(route);
        Add(route, pool, 1);
        return pool;
    }

    public void Free(RouteQueue route, ClaimPool pool) => Add(route, pool, -1);

    /// <summary>Counts a lease that begins or ends.</summary>
    public void AddLeases(RouteQueue route, int change)
    {
        _leases.Add(route, change);
        route.Database.Claims.LeaseCount += change;
        _claims.LeaseCount += change;
    }

    private void Add(RouteQueue route, ClaimPool pool, int change)
    {
        route.ClaimCount += change;
        route.Database.Claims.Add(pool, change);
        _claims.Add(pool, change);
        if (pool == ClaimPool.Lease)
        {
            _leases.Add(route, change);
        }
    }

    private bool IsNewcomer(RouteQueue route) => context.Now - route.WaitsSince < NewcomerMs;

    private int FairShareOf(DatabaseShare database) => FairSize(database.Claims.Total, FreeCount);

    private int ShareOf(DatabaseShare database) => Math.Min(database.ClaimsMax, FairShareOf(database));

    private int RoomOf(DatabaseShare database, ClaimPool pool, bool isNewcomer)
    {
        if (pool == ClaimPool.Lease)
        {
            return _leases.HasRoom(database, LeasesMax) ? 1 : 0;
        }

        var room = ShareOf(database) - database.Claims.Total;
        return Math.Min(room, pool switch
        {
            ClaimPool.Trial => QuarterRoom(database, pool) + (OpenReserve(database) / (isNewcomer ? 1 : 2)),
            ClaimPool.Unearned => Math.Min(QuarterRoom(database, pool), LastingRoom(database)),
            ClaimPool.Slow => LastingRoom(database),
            ClaimPool.Quick => room,
            _ => throw new InvariantViolationException("A claim belongs to an unknown pool."),
        });
    }

    private int QuarterRoom(DatabaseShare database, ClaimPool pool)
    {
        var count = database.Claims[pool];
        var freeCount = Math.Max(0, Quarter(ClaimsMax) - _claims[pool]);
        var most = Math.Min(Quarter(ShareOf(database)), FairSize(count, freeCount));
        return most - count;
    }

    /// <summary>If the node's half is used up, a sixteenth of the free claims is still open to other databases.
    /// </summary>
    private int LastingRoom(DatabaseShare database)
    {
        var count = database.Claims.Lasting;
        var freeCount = Math.Max(Half(ClaimsMax) - _claims.Lasting, FreeCount / 16);
        return Math.Min(Half(ShareOf(database)), FairSize(count, freeCount)) - count;
    }

    private int OpenReserve(DatabaseShare database)
    {
        var reserve = Half(Quarter(ShareOf(database)));
        var fullMs = context.Now - (database.TrialsFullSince ?? context.Now);
        return (int)Math.Min(reserve, 1 + (reserve / 16) + (reserve * fullMs / ReserveOpensInMs));
    }

    private static int FairSize(int count, int freeCount) => (int)new FairShare(count, freeCount).Size;

    private static int Half(int count) => (count + 1) / 2;

    private static int Quarter(int count) => (count + 3) / 4;
}
