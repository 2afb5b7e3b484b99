using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Catalog;

/// <summary>A node's view of the databases that have a record or a route. One thread writes; any thread may read,
/// because each read uses one immutable copy.</summary>
public sealed class DatabaseTable
{
    private const int CountedBytes = 4_096;

    private static readonly NameIndex<Entry> Empty = new();

    private NameIndex<Entry> _entries = Empty;

    /// <summary>The limits of databases whose records do not set them.</summary>
    public DatabaseDefaults Defaults
    {
        get;
        init
        {
            field = value;
            HasRetention = value.HasRetention;
        }
    } = new();

    /// <summary>The memory of the databases, with their records and routes; see <see cref="CatalogMemory"/>.</summary>
    public long MemoryBytes { get; private set; }

    /// <summary>Whether any database may have a retention other than the usual one.</summary>
    public bool HasRetention { get; private set; }

    /// <summary>Whether any database may keep its delivered jobs. If not, a delivery needs no lookup.</summary>
    private bool MayKeepDelivered { get; set; }

    /// <summary>Returns a database's retention of finished and of dead jobs, in ms; null if it is not set.</summary>
    public (long? FinishedMs, long? DeadMs) RetentionOf(string name)
    {
        var record = _entries.GetValueOrDefault(name).Record;
        return (record?.FinishedRetentionMs ?? Defaults.FinishedRetentionMs,
            record?.DeadRetentionMs ?? Defaults.DeadRetentionMs);
    }

    /// <summary>Returns whether a database keeps its dead and unknown jobs until someone decides.</summary>
    public bool KeepsDead(string name) => RetentionOf(name).DeadMs is null;

    /// <summary>Returns a database's record, or a record with no limits set if none is stored.</summary>
    public Database Of(string name) => _entries.GetValueOrDefault(name).Record ?? new Database { Name = name };

    /// <summary>Like <see cref="Of"/>, but returns null instead of allocating an empty record.</summary>
    internal Database? Find(string name) => _entries.GetValueOrDefault(name).Record;

    /// <summary>Returns the databases that have a record or a route, by name. A missing record is returned as in
    /// <see cref="Of"/>.</summary>
    /// <param name="after">Only the names that follow this one are read.</param>
    public IEnumerable<Database> List(string after = "")
    {
        foreach (var (name, entry) in _entries.After(after))
        {
            yield return entry.Record ?? new Database { Name = name };
        }
    }

    /// <summary>Returns the route count that is compared with <see cref="Database.RoutesMax"/>.</summary>
    public int RoutesOf(string name) => _entries.GetValueOrDefault(name).Routes;

    /// <summary>Returns the weight of a route in that count: 1, plus 1 for each full 4 KiB; 0 for null.</summary>
    public static int CountOf(Route? route) => route is null ? 0 : 1 + (RouteCodec.BytesOf(route) / CountedBytes);

    public void Put(Database database)
    {
        var entry = _entries.GetValueOrDefault(database.Name);
        Set(database.Name, entry with { Record = database });
        HasRetention |= (database.FinishedRetentionMs ?? database.DeadRetentionMs) is not null;
        MayKeepDelivered |= database.KeepsDelivered;
    }

    /// <summary>Removes the record of a database that has no routes.</summary>
    internal void Remove(string name)
    {
        Invariant.Require(RoutesOf(name) == 0);
        Set(name, default);
    }

    internal bool KeepsDelivered(RouteKey route) =>
        MayKeepDelivered && _entries.GetValueOrDefault(route.Database).Record is { KeepsDelivered: true };

    internal void Follow(DatabaseTable other)
    {
        _entries = other._entries;
        MemoryBytes = other.MemoryBytes;
        HasRetention |= other.HasRetention;
        MayKeepDelivered |= other.MayKeepDelivered;
    }

    internal void Clear()
    {
        _entries = Empty;
        MemoryBytes = 0;
    }

    /// <summary>Updates the route count when one route replaces another. Null means no route.</summary>
    internal void Count(RouteKey key, Route? old, Route? next)
    {
        MemoryBytes += CatalogMemory.BytesOf(next) - CatalogMemory.BytesOf(old);
        var change = CountOf(next) - CountOf(old);
        if (change == 0)
        {
            return;
        }

        var name = key.Database;
        var entry = _entries.GetValueOrDefault(name);
        entry = entry with { Routes = entry.Routes + change };
        Invariant.Require(entry.Routes >= 0);
        Set(name, entry);
    }

    private static int BytesOf(string name, Entry entry) =>
        entry == default ? 0 : CatalogMemory.BytesOfName(name) + CatalogMemory.BytesOf(entry.Record);

    private void Set(string name, Entry entry)
    {
        MemoryBytes += BytesOf(name, entry) - BytesOf(name, _entries.GetValueOrDefault(name));
        _entries = entry == default ? _entries.Remove(name) : _entries.SetItem(name, entry);
    }

    private readonly record struct Entry(Database? Record, int Routes);
}
