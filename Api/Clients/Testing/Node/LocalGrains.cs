using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Delivery;
using TimeMachine.Grains.Direct;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Routing;
using TimeMachine.Grains.Sealing;
using TimeMachine.Grains.TimeZones;

namespace TimeMachine.Testing.Node;

/// <summary>Puts the grains of a local node in front of a node in memory.</summary>
internal static class LocalGrains
{
    public static IGrainFactory Create<TNode>(
        TNode node, WorkerRoster workers, RecordingSender sender, RouteSeal seal, TimeProvider time)
        where TNode : class, IVNodes, ISystemGroup, IPolls, IWatches, INode, INodes
    {
        var options = new NodeServiceOptions { Node = new NodeSettings(), ClusterIdentity = $"{Guid.NewGuid()}" };
        options.Webhooks.Cluster = RecordingSender.Cluster;
        var services = new ServiceCollection()
            .AddSingleton<IVNodes>(node)
            .AddSingleton<ISystemGroup>(node)
            .AddSingleton<IWatches>(node)
            .AddSingleton<INode>(node)
            .AddSingleton<INodes>(node)
            .AddSingleton<IRouteSender>(sender)
            .AddSingleton<IWorkerCalls>(
                new RecordedCalls(new NodeWorkers(node, node, workers, options, time), sender.Log, time))
            .AddSingleton<RouteTests>()
            .AddSingleton<Searches>()
            .AddSingleton<NodeJobs>()
            .AddSingleton(workers)
            .AddSingleton(seal)
            .AddSingleton(time)
            .AddSingleton(options)
            .AddSingleton(TimeZoneData.BuiltIn);

        // The provider creates nothing that must be disposed of.
        return DirectGrains.AddTo(services).BuildServiceProvider().GetRequiredService<IGrainFactory>();
    }

    private sealed class RecordedCalls(NodeWorkers workers, DeliveryLog log, TimeProvider time) : IWorkerCalls
    {
        public IWorkersGrain Of(string database) => new RecordingWorkers(workers.Of(database), database, log, time);
    }
}
