using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace TimeMachine.Client;

/// <summary>Creates the workers of an application, which share one limit on their handlers, one request while they
/// are idle, and one report of an outage. Thread-safe.</summary>
internal sealed class WorkerPool : IDisposable
{
    private readonly TimeMachineClient _client;
    private readonly TimeProvider _gatherClock;
    private readonly ILogger? _log;
    private readonly NodeAddresses _home;
    private readonly HandlerSlots? _slots;
    private readonly ReservedThreads _threads;
    private readonly bool _isShared;
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Name, string? Version), (RouteWatcher Watcher, int RouteCount)> _watchers = [];
    private readonly Dictionary<(ILogger? Logger, Delegate? OnError), Outages> _outages = [];

    public WorkerPool(
        TimeMachineClient client,
        IOptions<TimeMachineOptions> options,
        IEnumerable<RegisteredWorker> workers,
        IEnumerable<ExclusiveRoute> exclusive,
        ILogger<JobWorker>? log = null)
    {
        _client = client;
        _gatherClock = options.Value.GatherClock;
        _log = log;
        _home = client.Connection.Nodes.Staying();
        _slots = options.Value.HandlersMax is { } limit ? new HandlerSlots(limit) : null;
        _threads = new ReservedThreads(_slots?.Limit ?? 0);

        // The pull of a single worker waits as well as a watch, and brings the job one request sooner.
        _isShared = _slots is not null || workers.Count() > 1 || exclusive.Any();
    }

    public JobWorker Create(string route, WorkerOptions options)
    {
        var calls = CallsOf(RestPath.Of("route", _client.Database, route), options);
        lock (_gate)
        {
            var share = _isShared ? new WorkerShare(WatcherOf(options), _slots, OutagesOf(options)) : new();
            return new JobWorker(route, options, calls, _client.Time, share);
        }
    }

    public void Dispose() => _threads.Dispose();

    private WorkerCalls CallsOf(string path, WorkerOptions options) =>
        new(_client.Connection, path, options.Version, _home);

    /// <summary>A watch names its worker, so only workers with the same name and version share one.</summary>
    private RouteWatcher WatcherOf(WorkerOptions options)
    {
        var key = (options.Name, options.Version);
        if (!_watchers.TryGetValue(key, out var used) || used.RouteCount == RouteWatcher.RoutesMax)
        {
            var calls = CallsOf(RestPath.Of("watch", _client.Database), options);
            used = (new RouteWatcher(new OpenWatches(calls, options.Name, _gatherClock), _client.Time, _log), 0);
        }

        _watchers[key] = (used.Watcher, used.RouteCount + 1);
        return used.Watcher;
    }

    private Outages OutagesOf(WorkerOptions options)
    {
        var key = (options.Logger, options.OnError);
        _outages.TryAdd(key, new Outages(_client.Time));
        return _outages[key];
    }
}
