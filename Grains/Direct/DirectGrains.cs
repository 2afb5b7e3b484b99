using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Backups;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Delivery;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Grains.Placement;
using TimeMachine.Grains.RaftLog;
using TimeMachine.Grains.Recovery;
using TimeMachine.Grains.Routing;
using TimeMachine.Grains.Sealing;
using TimeMachine.Grains.TimeZones;
using TimeMachine.Grains.Vnodes;

namespace TimeMachine.Grains.Direct;

/// <summary>Returns the grains as plain objects, for a node without a silo. Thread-safe.</summary>
/// <remarks>A call runs on its caller's thread, beside any other call, and has no response timeout. So a grain keeps no
/// state between calls, and limits each of its waits. Source: docs/adr/0099-a-local-node-has-no-silo.md.</remarks>
internal sealed partial class DirectGrains(IServiceProvider services) : IGrainFactory
{
    private IVNodes VNodes => Get<IVNodes>();

    private ISystemGroup SystemGroup => Get<ISystemGroup>();

    private TimeProvider Time => Get<TimeProvider>();

    /// <summary>Adds the factory. Each grain resolves its services only when it is asked for.</summary>
    public static IServiceCollection AddTo(IServiceCollection services) => services
        .AddSingleton<IGrainFactory, DirectGrains>()
        .AddSingleton<ClusterGrain>()
        .AddSingleton<NodeGrain>()
        .AddSingleton<RaftLogGrain>()
        .AddSingleton<RecoveryGrain>()
        .AddSingleton<NodeRecoveryGrain>();

    public T GetGrain<T>(string primaryKey, string? grainClassNamePrefix = null)
        where T : IGrainWithStringKey => (T)GetGrain(typeof(T), primaryKey);

    public T GetGrain<T>(long primaryKey, string? grainClassNamePrefix = null)
        where T : IGrainWithIntegerKey => (T)GetGrain(typeof(T), primaryKey);

    public IGrain GetGrain(Type grainInterfaceType, string key) => grainInterfaceType.Name switch
    {
        nameof(IJobsGrain) => new JobsGrain(Get<NodeJobs>()) { Jobs = Get<NodeJobs>().Of(CollectionName.Parse(key)) },
        nameof(ISchedulesGrain) =>
            new SchedulesGrain(VNodes, SystemGroup, Get<TimeZoneData>(), Time) { Name = CollectionName.Parse(key) },
        nameof(IRoutesGrain) => CreateRoutes(key),
        nameof(IWorkersGrain) => Get<IWorkerCalls>().Of(key),
        nameof(IWatchGrain) => new WatchGrain(Get<IWatches>(), VNodes, Get<WorkerRoster>()) { Database = key },
        nameof(IActivityGrain) =>
            new ActivityGrain(SystemGroup, VNodes, Get<INodes>(), Get<Searches>(), Time) { Database = key },
        nameof(IWorkerListGrain) => new WorkerListGrain(SystemGroup, VNodes, Get<INodes>(), Time) { Database = key },
        nameof(ISearchGrain) => new SearchGrain(Get<Searches>()) { Database = key },
        nameof(IBulkGrain) => new BulkGrain(Get<Searches>(), VNodes, Time) { Database = key },
        nameof(INodeGrain) => Get<NodeGrain>(),
        nameof(IVnodeGrain) => CreateVnode(key),
        nameof(IRaftLogGrain) => Get<RaftLogGrain>(),
        nameof(INodeRecoveryGrain) => Get<NodeRecoveryGrain>(),
        _ => throw Unsupported(),
    };

    public IGrain GetGrain(Type grainInterfaceType, long key) => grainInterfaceType.Name switch
    {
        nameof(IDatabasesGrain) => new DatabasesGrain(SystemGroup, Get<Searches>(), Get<NodeServiceOptions>()),
        nameof(IKeysGrain) => new KeysGrain(SystemGroup, Get<INode>(), Time),
        nameof(IBackupGrain) =>
            new BackupGrain(Get<INode>(), VNodes, SystemGroup, Time, services.GetService<RestoreNote>()),
        nameof(IFillGrain) => new FillGrain(Get<INode>(), VNodes, SystemGroup, Time),
        nameof(IClusterGrain) => Get<ClusterGrain>(),
        nameof(IRecoveryGrain) => Get<RecoveryGrain>(),
        nameof(IPlanGrain) => Get<IPlanGrain>(),
        _ => throw Unsupported(),
    };

    private static NotSupportedException Unsupported() => new("A node without a silo has only its own grains.");

    private RoutesGrain CreateRoutes(string database) =>
        new(SystemGroup, VNodes, Get<IRouteSender>(), Get<RouteTests>(), Get<RouteSeal>(), Get<TimeZoneData>(), Time)
        {
            Database = database,
        };

    private VnodeGrain CreateVnode(string key) => new(Get<LocalNode>(), Get<ILogger<VnodeGrain>>())
    {
        Group = new GroupId(int.Parse(PinnedKey.NameOf(key), CultureInfo.InvariantCulture)),
    };

    private T Get<T>()
        where T : notnull => services.GetRequiredService<T>();
}
