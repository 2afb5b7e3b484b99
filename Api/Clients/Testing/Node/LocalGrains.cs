using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Routing;
using TimeMachine.Grains.Sealing;
using TimeMachine.Grains.TimeZones;

namespace TimeMachine.Testing.Node;

/// <summary>An <see cref="IGrainFactory"/> that returns the product's grains as plain objects.</summary>
[SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it at run time.")]
internal class LocalGrains : DispatchProxy
{
    private Func<Type, string, object> _create = null!;

    public static IGrainFactory Create<TNode>(
        TNode node, WorkerRoster workers, RecordingSender sender, RouteSeal seal, TimeProvider time)
        where TNode : IVNodes, ISystemGroup, IPolls, IWatches, INode, INodes
    {
        var options = new NodeServiceOptions { Node = new NodeSettings(), ClusterIdentity = $"{Guid.NewGuid()}" };
        options.Webhooks.Cluster = RecordingSender.Cluster;
        var jobs = new NodeJobs(node, options, time);
        var (tests, searches) = (new RouteTests(time), new Searches(node, time));
        var factory = Create<IGrainFactory, LocalGrains>();
        ((LocalGrains)factory)._create = (type, key) => type.Name switch
        {
            nameof(IJobsGrain) => new JobsGrain(jobs) { Jobs = jobs.Of(CollectionName.Parse(key)) },
            nameof(ISchedulesGrain) =>
                new SchedulesGrain(node, node, TimeZoneData.BuiltIn, time) { Name = CollectionName.Parse(key) },
            nameof(IRoutesGrain) =>
                new RoutesGrain(node, node, sender, tests, seal, TimeZoneData.BuiltIn, time) { Database = key },
            nameof(IWorkersGrain) => new RecordingWorkers(
                new WorkersGrain(node, node, workers, options, time) { Database = key }, sender.Log, time),
            nameof(IWatchGrain) => new WatchGrain(node, node, workers) { Database = key },
            nameof(IActivityGrain) => new ActivityGrain(node, node, node, searches, time) { Database = key },
            nameof(IWorkerListGrain) => new WorkerListGrain(node, node, node, time) { Database = key },
            nameof(ISearchGrain) => new SearchGrain(searches) { Database = key },
            nameof(IBulkGrain) => new BulkGrain(searches, node, time) { Database = key },
            nameof(IDatabasesGrain) => new DatabasesGrain(node, searches, options),
            nameof(IKeysGrain) => new KeysGrain(node, node, time),
            nameof(IBackupGrain) => new BackupGrain(node, node, node, time),
            nameof(IFillGrain) => new FillGrain(node, node, node, time),
            _ => throw new NotSupportedException($"The test server has no {type.Name}."),
        };
        return factory;
    }

    protected override object Invoke(MethodInfo? targetMethod, object?[]? args) =>
        _create(targetMethod!.ReturnType, args![0] as string ?? "");
}
