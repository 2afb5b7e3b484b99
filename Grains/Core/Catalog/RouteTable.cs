using System.Collections.Immutable;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Catalog;

/// <summary>A node's view of all routes, as applied by its replica of the system group. A change costs O(log n). One
/// thread writes; any thread may read, because each read uses one immutable copy.</summary>
public sealed class RouteTable
{
    private const int RecentChangesMax = 256;

    private Copy _copy = new(
        ImmutableDictionary<RouteKey, Route>.Empty, ImmutableSortedSet<RouteKey>.Empty, CommandNumber.None, []);

    /// <summary>The databases: their records, and how many routes each has.</summary>
    public DatabaseTable Databases { get; init; } = new();

    /// <summary>The node's time-zone data, by which opening hours are read.</summary>
    public ITimeZones Zones { get; init; } = UtcOnly.Instance;

    public ApiKeyTable Keys { get; } = new();

    /// <summary>When routes, databases and keys may have been lost.</summary>
    public LossList Losses { get; internal set; } = LossList.Empty;

    /// <summary>The number of the command that last changed a route, database or key; initially none.</summary>
    public CommandNumber Revision => _copy.Revision;

    /// <summary>No route was removed, or replaced by another with its name, after this revision.</summary>
    public CommandNumber RemovalRevision => _copy.RemovalRevision;

    public int Count => _copy.Routes.Count;

    /// <summary>The memory of all routes, databases and keys; see <see cref="CatalogMemory"/>.</summary>
    public long MemoryBytes => Databases.MemoryBytes + Keys.MemoryBytes;

    /// <summary>The last 256 changes since the table was loaded, oldest first.</summary>
    public ImmutableList<RouteChange> RecentChanges => _copy.Changes;

    /// <summary>Returns whether a route or its database asks to keep delivered jobs.</summary>
    public bool KeepsDelivered(Route route) => route.KeepsDelivered || Databases.KeepsDelivered(route.Key);

    /// <summary>Returns a new calculator of a route's opening times; null if the route has no hours.</summary>
    public OpeningTimes? OpeningTimesOf(Route route) => route.Hours is { } hours ? new(hours, Zones) : null;

    /// <summary>Finds a route, even one that is being deleted.</summary>
    public bool TryGet(RouteKey key, out Route route) => _copy.Routes.TryGetValue(key, out route!);

    /// <summary>Returns all routes, ordered by key.</summary>
    public IReadOnlyList<Route> List() => ListFrom(default, int.MaxValue);

    /// <summary>Returns up to <paramref name="countMax"/> routes in key order, without scanning other routes.
    /// <paramref name="from"/> is inclusive and need not exist; the empty key starts at the beginning.</summary>
    public IReadOnlyList<Route> ListFrom(RouteKey from, int countMax)
    {
        var copy = _copy;
        var place = from.IsEmpty ? 0 : copy.Order.IndexOf(from);
        var first = place < 0 ? ~place : place;
        var count = Math.Min(countMax, copy.Order.Count - first);
        var routes = new List<Route>(count);
        for (var i = first; i < first + count; i++)
        {
            routes.Add(copy.Routes[copy.Order[i]]);
        }

        return routes;
    }

    /// <summary>Adds or replaces a route, and advances the table to the route's revision.</summary>
    /// <exception cref="InvariantViolationException">The revision is not newer than the table's.</exception>
    public void Put(Route route)
    {
        var copy = _copy;
        Invariant.Require(route.Revision > copy.Revision);
        var old = copy.Routes.GetValueOrDefault(route.Key);
        Databases.Count(route.Key, old, route);
        var changes = copy.Changes.AddRange(RouteChange.Between(old, route));
        changes = changes.RemoveRange(0, Math.Max(0, changes.Count - RecentChangesMax));
        _copy = new Copy(copy.Routes.SetItem(route.Key, route), copy.Order.Add(route.Key), route.Revision, changes)
        {
            RemovalRevision = old is not null && old.Created != route.Created ? route.Revision : copy.RemovalRevision,
        };
    }

    /// <summary>Removes a route, and advances the table to the revision of the removal.</summary>
    /// <exception cref="InvariantViolationException">The revision is not newer than the table's.</exception>
    public void Remove(RouteKey key, CommandNumber revision)
    {
        var copy = _copy;
        Invariant.Require(revision > copy.Revision);
        Databases.Count(key, copy.Routes.GetValueOrDefault(key), next: null);
        _copy = new Copy(copy.Routes.Remove(key), copy.Order.Remove(key), revision, copy.Changes);
    }

    /// <summary>Adds or replaces a database's record, and advances the table to the record's revision.</summary>
    /// <exception cref="InvariantViolationException">The revision is not newer than the table's.</exception>
    public void Put(Database database)
    {
        Invariant.Require(database.Revision > _copy.Revision);
        Databases.Put(database);
        _copy = _copy with { Revision = database.Revision };
    }

    /// <summary>Advances the table to a revision that changes no route, such as that of an API key.</summary>
    /// <exception cref="InvariantViolationException">The revision is not newer than the table's.</exception>
    public void Advance(CommandNumber revision)
    {
        Invariant.Require(revision > _copy.Revision);
        _copy = _copy with { Revision = revision };
    }

    /// <summary>Replaces all content with a checkpoint's routes. Add database records and keys afterwards.</summary>
    public void Reset(IReadOnlyList<Route> routes, CommandNumber revision)
    {
        var builder = ImmutableDictionary.CreateBuilder<RouteKey, Route>();
        var order = ImmutableSortedSet.CreateBuilder<RouteKey>();
        Databases.Clear();
        Keys.Clear();
        foreach (var route in routes)
        {
            builder[route.Key] = route;
            order.Add(route.Key);
            Databases.Count(route.Key, old: null, route);
        }

        _copy = new Copy(builder.ToImmutable(), order.ToImmutable(), revision, []);
    }

    /// <summary>Adopts the current content of another table without copying any route.</summary>
    public void Follow(RouteTable other)
    {
        Databases.Follow(other.Databases);
        Keys.Follow(other.Keys);
        _copy = other._copy;
    }

    private sealed record Copy(
        ImmutableDictionary<RouteKey, Route> Routes,
        ImmutableSortedSet<RouteKey> Order,
        CommandNumber Revision,
        ImmutableList<RouteChange> Changes)
    {
        public CommandNumber RemovalRevision { get; init; } = Revision;
    }
}
