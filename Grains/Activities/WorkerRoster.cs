using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

namespace TimeMachine.Grains.Activities;

/// <summary>The workers that have called this node, by route. It is only shown. Thread-safe.</summary>
internal sealed class WorkerRoster(TimeProvider time)
{
    /// <summary>A route lists only the workers that have called last.</summary>
    public const int NamesMax = 100;

    /// <summary>Of the workers that are no longer connected, a node remembers those that have called last. A worker
    /// counts once for each route.</summary>
    public const int GoneMax = 10_000;

    /// <summary>Longer than a pull waits, so an idle worker stays connected.</summary>
    public const int ConnectedMs = 30_000;

    private const int RememberedMs = 3_600_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<RouteKey, Dictionary<string, Contact>> _contacts = [];
    private long _sweptAt;

    /// <summary>Notes a call for a route that exists, so the cluster's limit of routes bounds the memory.</summary>
    /// <remarks><paramref name="isBusy"/> is null for an extend, which does not show whether the worker has room.
    /// </remarks>
    public void Note(RouteKey route, string? worker, string? version = null, string? client = null, bool? isBusy = null)
    {
        lock (_gate)
        {
            Sweep();
            if (!_contacts.TryGetValue(route, out var names))
            {
                _contacts.Add(route, names = []);
            }

            worker ??= "unnamed";
            var now = time.GetTimestamp();
            var busyAt = isBusy switch
            {
                true => now,
                false => null,
                null => names.GetValueOrDefault(worker).BusyAt,
            };
            names[worker] = new Contact(now, version, client, busyAt);
            if (names.Count > NamesMax)
            {
                names.Remove(names.MinBy(static name => name.Value.At).Key);
            }
        }
    }

    /// <summary>Forgets the workers that left an hour ago, even if no other one calls.</summary>
    public void Expire()
    {
        lock (_gate)
        {
            Sweep();
        }
    }

    /// <summary>Returns the names of a route's connected workers.</summary>
    public List<string> Of(RouteKey route)
    {
        lock (_gate)
        {
            return _contacts.TryGetValue(route, out var names)
                ? [.. names.Where(name => IsRecent(name.Value.At)).Select(static name => name.Key)]
                : [];
        }
    }

    /// <summary>Returns the connected workers of a database by the id of their route.</summary>
    public Dictionary<string, List<string>> Of(string database)
    {
        lock (_gate)
        {
            return RoutesOf(database).ToDictionary(static route => route.Id, Of);
        }
    }

    /// <summary>Returns the busy workers of a database by the id of their route.</summary>
    public Dictionary<string, List<string>> BusyOf(string database)
    {
        lock (_gate)
        {
            return RoutesOf(database).ToDictionary(
                static route => route.Id,
                route => _contacts[route].Where(name => IsBusy(name.Value)).Select(static name => name.Key).ToList());
        }
    }

    /// <summary>Returns this node's part of a database's list of workers.</summary>
    public WorkerReport Report(string database, RunningJobs running)
    {
        var contacts = new List<WorkerContact>();
        var isFull = false;
        lock (_gate)
        {
            foreach (var route in RoutesOf(database))
            {
                contacts.AddRange(ContactsOf(route));
                isFull |= Of(route).Count == NamesMax;
            }
        }

        var connectedCount = contacts.Count(static contact => contact.SilentMs < ConnectedMs);
        var counts = running.Counts.Where(count => count.Key.Route.Database == database);
        return new WorkerReport
        {
            Contacts = [.. contacts.OrderBy(static contact => contact.SilentMs).Take(WorkerReport.ContactsMax)],
            Loads = [.. counts.Select(static one => new WorkerLoad(one.Key.Worker, one.Key.Route.Id, one.Value))],
            VNodeCount = running.VNodeCount,
            HasLosses = isFull || connectedCount > WorkerReport.ContactsMax,
        };
    }

    private IEnumerable<RouteKey> RoutesOf(string database) =>
        _contacts.Keys.Where(route => route.Database == database);

    private IEnumerable<WorkerContact> ContactsOf(RouteKey route) =>
        from name in _contacts[route]
        let silentMs = MsSince(name.Value.At)
        where silentMs < RememberedMs
        let contact = name.Value
        select new WorkerContact(name.Key, route.Id, silentMs, contact.Version, contact.Client, IsBusy(contact));

    private long MsSince(long at) => (long)time.GetElapsedTime(at).TotalMilliseconds;

    private bool IsRecent(long at) => MsSince(at) < ConnectedMs;

    private bool IsBusy(Contact contact) => contact.BusyAt is { } at && IsRecent(at);

    private void Sweep()
    {
        if (IsRecent(_sweptAt))
        {
            return;
        }

        _sweptAt = time.GetTimestamp();
        var gone =
            from route in _contacts
            from name in route.Value
            where !IsRecent(name.Value.At)
            orderby name.Value.At descending
            select (Route: route.Key, Name: name.Key, name.Value.At);
        var forgotten = gone.Where((one, index) => index >= GoneMax || MsSince(one.At) >= RememberedMs).ToList();
        foreach (var (route, name, _) in forgotten)
        {
            _contacts[route].Remove(name);
            if (_contacts[route].Count == 0)
            {
                _contacts.Remove(route);
            }
        }
    }

    private readonly record struct Contact(long At, string? Version, string? Client, long? BusyAt);
}
