using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Delivery;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Grains.Sealing;
using TimeMachine.Grains.TimeZones;
using TimeMachine.Simulation.Nodes;

namespace TimeMachine.Simulation.Front;

/// <summary>Makes one node's grains as plain objects, with the run's time and random numbers.</summary>
internal sealed class FrontGrains(FrontCluster cluster, FrontDoor door, SimNode home) : INode, IRouteSender
{
    private readonly Searches _searches = new(door, cluster.Run.Tasks.Time);
    private readonly NodeServiceOptions _options = new() { Node = new NodeSettings() };
    private readonly ulong _process = cluster.Draws.Next();
    private ulong _requestCount;

    public BackupGrain Backups => new(this, door, door, Time) { NewRequestId = NewRequestId };

    public FillGrain Fills => new(this, door, door, Time) { NewRequestId = NewRequestId };

    public DatabasesGrain Databases => new(door, _searches, _options);

    public KeysGrain Keys => new(door, this, Time) { NewRequestId = NewRequestId, NewBytes = NewBytes };

    private TimeProvider Time => cluster.Run.Tasks.Time;

    /// <summary>Returns the keys that a node accepts now; null if it is down, or does not trust its copy.</summary>
    public static StoredKeys? KeysOf(SimNode node, TimeProvider time)
    {
        var keys = new TrustedKeys(time);
        keys.Update(node.Core is null ? null : KeyCopy.Of(node.Loop!, time.GetTimestamp()));
        return keys.Read();
    }

    public CollectionJobs Jobs(CollectionName name) => new(name, door, "simulated", Time);

    public CollectionLanes Lanes(CollectionName name) => new(name, door, Time);

    public SchedulesGrain Schedules(CollectionName name) =>
        new(door, door, TimeZoneData.BuiltIn, Time) { Name = name, NewRequestId = NewRequestId };

    public SearchGrain Search(string database) => new(_searches) { Database = database };

    /// <summary>Makes a grain whose searches run out of time, and return short pages.</summary>
    public SearchGrain BusySearch(string database) => new(new(door, new StallingTime(Time))) { Database = database };

    public BulkGrain Bulk(string database) => new(_searches, door, Time) { Database = database };

    public WorkersGrain Workers(string database) =>
        new(door, door, new WorkerRoster(Time), _options, new TimeWithoutTimers(Time)) { Database = database };

    public RoutesGrain Routes(string database) =>
        new(door, door, this, new RouteTests(Time), new RouteSeal([new byte[32]]), TimeZoneData.BuiltIn, Time)
        {
            Database = database,
        };

    StoredKeys? INode.ReadKeys() => KeysOf(home, Time);

    Task<TargetCheck> IRouteSender.CheckAsync(string url, string database, CancellationToken token) =>
        Task.FromResult(new TargetCheck());

    bool INode.IsReady(out string reason) => throw new NotSupportedException("No grain asks for readiness.");

    Task INode.HandOverAsync(CancellationToken cancellationToken) => throw new NotSupportedException("No grain stops.");

    void IAttemptSender.Send(in SendRequest attempt, IAttemptLink link) =>
        throw new NotSupportedException("No client tests a route.");

    private RequestId NewRequestId() => RequestId.Drawn(_process, ++_requestCount);

    private byte[] NewBytes(int count) => [.. Enumerable.Range(0, count).Select(_ => (byte)cluster.Draws.Next())];
}
