using System.Diagnostics.Metrics;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Memory;
using TimeMachine.Grains.RaftLog;

namespace TimeMachine.Grains.Metrics;

/// <summary>The meter of a node. Values from the node's thread are sampled, and at most about a second old; attempts
/// are measured as they happen.</summary>
internal sealed class NodeMetrics
{
    public const string MeterName = "TimeMachine";
    private const double MsPerSecond = 1_000;

    // From 0.25 ms to about two minutes.
    private static readonly InstrumentAdvice<double> Buckets = new()
    {
        HistogramBucketBoundaries = [.. Enumerable.Range(0, 20).Select(static i => 0.000_25 * (1 << i))],
    };

    private readonly Meter _meter;
    private readonly Histogram<double> _lateness;
    private readonly Histogram<double> _duration;
    private volatile NodeFigures _figures = new();

    public NodeMetrics(NodeSettings node, IMeterFactory meters, TimeProvider time)
    {
        _meter = meters.Create(MeterName);
        Routes = new RouteMetrics(_meter, node.RouteMetricsMax, time);
        DiskMetrics.Add(_meter, node);
        _lateness = _meter.CreateHistogram(
            "lateness_seconds", "s", "Time from when an attempt was due to its start.", advice: Buckets);
        _duration = _meter.CreateHistogram("attempt_seconds", "s", "Duration of attempts.", advice: Buckets);
        Gauge("ready", "1 if the node can send all jobs that it leads.", static now => now.IsReady ? 1 : 0);
        Gauge("oldest_due_unsent_seconds", "The longest current delay of a job that the node itself has caused.",
            static now => now.Late.OldestOfNodeMs / MsPerSecond);
        Gauge("held_routes", "Routes whose recipients accept nothing at the moment: their jobs wait.",
            static now => now.Late.HeldRoutes);
        LateGauge("late_jobs", "Due jobs that wait for more than a second, by cause.",
            static (late, reason) => late.CountOf(reason));
        LateGauge("late_oldest_seconds", "Lateness of the oldest late job, by cause.",
            static (late, reason) => late.OldestMsOf(reason) / MsPerSecond);
        _meter.CreateObservableCounter(
            "schedule_skipped_total", MeasureSkipped, description: "Times of schedules that got no job, by cause.");
        foreach (var (index, instrument) in NodeInstrument.All.Index())
        {
            if (instrument.IsCounter)
            {
                Counter(instrument.Name, instrument.Description, now => (long)now.Values[index]);
            }
            else
            {
                Gauge(instrument.Name, instrument.Description, now => now.Values[index]);
            }
        }
    }

    public RouteMetrics Routes { get; }

    /// <summary>Adds the instruments of the scrubs and the erasures.</summary>
    public void Observe(NodeHost host, Func<long> historyAgeMs) => ScrubMetrics.Add(_meter, host.Passes, historyAgeMs);

    /// <summary>Adds the instruments that read an open node directly.</summary>
    public void Observe(NodeHost host, PeerLinks peers)
    {
        Counter("log_syncs_total", "Syncs of the node's log.", _ => host.SyncCount);
        Gauge("unlinked_peers", "Running nodes to which this node has no peer link.", _ => peers.UnlinkedCount);
        SlowCounter("slow_turns_total", "Turns that took more than 5 ms, by cause.",
            cause => host.SlowTurns.CountOf(cause));
        SlowCounter("slow_turn_seconds_total", "Duration of the turns that took more than 5 ms, by cause.",
            cause => host.SlowTurns.MsOf(cause) / MsPerSecond);
        Counter("slow_syncs_total", "Syncs of the log that took more than 5 ms.", _ => host.SlowSyncs.Count);
        _meter.CreateObservableCounter(
            "slow_sync_seconds_total",
            () => host.SlowSyncs.Ms / MsPerSecond,
            description: "Duration of the syncs of the log that took more than 5 ms.");
    }

    /// <summary>Adds the instruments for an open node's memory and reads.</summary>
    public void Observe(NodeHost host, MemoryGauges memory)
    {
        Counter("store_reads_total", "Reads of the job stores' files, without merges.", _ => host.Stores.ReadCount);
        Counter("store_blocking_reads_total", "Reads of the job stores' files for which the node's thread waited.",
            _ => host.Stores.BlockingReadCount);
        memory.Observe(MemoryPart.Cache, () => host.Stores.CacheBytes);
        memory.Observe(MemoryPart.Indexes, () => host.Stores.Indexes.Bytes);
        memory.Observe(MemoryPart.Snapshots, () => host.Stores.SnapshotBytes);
        memory.Observe(MemoryPart.Memtables, () => _figures.Memory.MemtableBytes);
        memory.Observe(MemoryPart.Entries, () => _figures.Memory.EntryBytes);
        memory.Observe(MemoryPart.Events, () => _figures.Memory.EventBytes);
        memory.Observe(MemoryPart.Timers, () => _figures.Memory.TimerBytes);
        memory.Observe(MemoryPart.Claims, () => _figures.Memory.ClaimBytes);
        memory.Observe(MemoryPart.Pulls, () => _figures.Memory.PullBytes);
        memory.Observe(MemoryPart.Tenants, () => _figures.Memory.TenantBytes, () => _figures.Memory.TenantBytesMax);
        memory.AddTo(_meter);
    }

    /// <summary>Publishes a new sample; <paramref name="routes"/> has all routes that exist.</summary>
    public void Show(NodeFigures figures, RouteTable routes)
    {
        _figures = figures;
        Routes.Show(figures, routes);
    }

    /// <summary>Publishes a sample that shows the same as the last one for each route. It never blocks.</summary>
    public void Refresh(NodeFigures figures) => _figures = figures;

    /// <summary>Records an attempt's lateness, which is negative if this clock lags the cluster's.</summary>
    public void OnBegun(long latenessMs) => _lateness.Record(latenessMs / MsPerSecond);

    public void OnEnded(RouteKey route, in AttemptResult result)
    {
        _duration.Record(
            result.DurationMs / MsPerSecond,
            new KeyValuePair<string, object?>("outcome", AttemptClass.Of(result).Outcome));
        Routes.OnEnded(route, result);
    }

    private void Gauge(string name, string description, Func<NodeFigures, double> read) =>
        _meter.CreateObservableGauge(name, () => read(_figures), description: description);

    private void LateGauge(string name, string description, Func<LateJobs, LateReason, double> read) =>
        _meter.CreateObservableGauge(name, () => MeasureLate(read), description: description);

    private List<Measurement<double>> MeasureLate(Func<LateJobs, LateReason, double> read)
    {
        var late = _figures.Late;
        var measurements = new List<Measurement<double>>();
        foreach (var reason in Enum.GetValues<LateReason>())
        {
            measurements.Add(new Measurement<double>(
                read(late, reason), new KeyValuePair<string, object?>("reason", NameOf(reason))));
        }

        return measurements;
    }

    private IEnumerable<Measurement<long>> MeasureSkipped() => Enum.GetValues<SkipReason>().Select(reason =>
        new Measurement<long>(
            _figures.Skipped.ElementAtOrDefault((int)reason),
            new KeyValuePair<string, object?>("reason", ScheduleMapper.NameOf(reason))));

    private static string NameOf(LateReason reason) => reason switch
    {
        LateReason.None => "turn",
        LateReason.Paused => "paused",
        LateReason.Held => "held",
        LateReason.RouteLimit => "route_limit",
        LateReason.DatabaseShare => "database_share",
        LateReason.NodeFull => "node_full",
        LateReason.RouteUnknown => "route_unknown",
        LateReason.RoutesUnconfirmed => "routes_unconfirmed",
        LateReason.Clock => "clock",
        LateReason.Log => "log",
        LateReason.NoWorker => "no_worker",
        LateReason.Herd => "herd",
        LateReason.ZoneUnknown => "zone_unknown",
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "no name"),
    };

    private void Counter(string name, string description, Func<NodeFigures, long> read) =>
        _meter.CreateObservableCounter(name, () => read(_figures), description: description);

    private void SlowCounter(string name, string description, Func<SlowCause, double> read) =>
        _meter.CreateObservableCounter(
            name,
            () => Enum.GetValues<SlowCause>().Select(cause => new Measurement<double>(
                read(cause), new KeyValuePair<string, object?>("cause", cause.ToString().ToLowerInvariant()))),
            description: description);
}
