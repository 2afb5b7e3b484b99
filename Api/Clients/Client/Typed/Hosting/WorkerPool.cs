using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace TimeMachine.Client;

/// <summary>Creates the workers of an application, which share one limit on their handlers, one request while they
/// are idle, and one report of an outage. Thread-safe.</summary>
internal sealed class WorkerPool : IDisposable
{
    /// <summary>A watch of a cluster is short, so that a frozen node is soon left for another. A local node has no
    /// other, and only stops listing a worker after 30 s.</summary>
    private static readonly TimeSpan LocalWatchWait = TimeSpan.FromSeconds(20);

    private readonly TimeMachineClient _client;
    private readonly TimeProvider _gatherClock;
    private readonly ILogger? _log;
    private readonly NodeAddresses _home;
    private readonly HandlerSlots? _slots;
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

        // The pull of a single worker waits as well as a watch, and brings the job one request sooner.
        _isShared = _slots is not null || workers.Count() > 1 || exclusive.Any();
    }

    private bool IsLocal => _client.Connection.Gate is not null;

    public JobWorker Create(string route, WorkerOptions options)
    {
        var calls = CallsOf(RestPath.Of("route", _client.Database, route), options);
        lock (_gate)
        {
            var watcher = _isShared || IsLocal ? WatcherOf(options) : null;
            var share = new WorkerShare(watcher, _slots, _isShared ? OutagesOf(options) : null);
            return new JobWorker(route, options, calls, _client.Time, share);
        }
    }

    public void Dispose() => _slots?.Dispose();

    private WorkerCalls CallsOf(string path, WorkerOptions options) =>
        new(_client.Connection, path, options.Version, _home);

    /// <summary>A watch names its worker, so only workers with the same name and version share one.</summary>
    private RouteWatcher WatcherOf(WorkerOptions options)
    {
        var key = (options.Name, options.Version);
        if (!_watchers.TryGetValue(key, out var used) || used.RouteCount == RouteWatcher.RoutesMax)
        {
            var calls = CallsOf(RestPath.Of("watch", _client.Database), options);
            var watches = new OpenWatches(calls, options.Name, _gatherClock);
            used = (new RouteWatcher(watches, IsLocal ? LocalWatchWait : Puller.Wait, _client.Time, _log), 0);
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
