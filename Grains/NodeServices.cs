using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Backups;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Delivery;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Health;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Grains.Memory;
using TimeMachine.Grains.Metrics;
using TimeMachine.Grains.RaftLog;
using TimeMachine.Grains.Routing;
using TimeMachine.Grains.Sealing;

namespace TimeMachine.Grains;

/// <summary>The services that every node has, with or without a silo.</summary>
internal static class NodeServices
{
    public static void AddTo(IServiceCollection services, NodeServiceOptions options)
    {
        services.AddSingleton(options);
        options.Webhooks.HasDescriptor = options.HasDescriptorForWebhook;
        services.AddSingleton(options.Webhooks);
        services.AddSingleton(options.Memory ?? options.DivideMemory(options.Node.VNodes + 1, bodiesMib: null));
        services.AddSingleton<MemoryGauges>();
        services.AddSingleton(TimeProvider.System);
        services.AddSingleton(new RouteSeal(options.RouteKeys));
        services.AddSingleton(options.TimeZones);
        services.AddSingleton<LocalSenders>();
        services.AddSingleton<IRouteSender>(provider => provider.GetRequiredService<LocalSenders>());
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<NodeMetrics>(provider, options.Node));
        AddLifecycle(services, options);
        services.AddSingleton<ISystemGroup, SystemGroupClient>();
        services.AddSingleton<RouteTests>();
        services.AddSingleton<INodes, ClusterNodes>();
        services.AddSingleton<IVNodes, RoutedVNodes>();
        services.AddSingleton<IPolls, LocalPolls>();
        services.AddSingleton<IWatches, LocalPolls>();
        services.AddSingleton(static provider => provider.GetRequiredService<NodeMetrics>().Routes.Workers);
        services.AddSingleton<NodeJobs>();
        services.AddSingleton<Searches>();
        services.AddSingleton<IJobCalls>(provider => provider.GetRequiredService<NodeJobs>());
        services.AddSingleton<IWorkerCalls, NodeWorkers>();
    }

    private static RecentAttempts HistoryOf(IServiceProvider provider)
    {
        var memory = provider.GetRequiredService<MemoryBudget>();
        var recent = new RecentAttempts(provider.GetRequiredService<TimeProvider>());
        recent.Limit(memory.BytesOf(MemoryPart.History) + memory.TenantAndIndexBytes);
        provider.GetRequiredService<MemoryGauges>()
            .Observe(MemoryPart.History, () => recent.Bytes, () => recent.BytesMax);
        return recent;
    }

    private static void AddLifecycle(IServiceCollection services, NodeServiceOptions options)
    {
        services.AddSingleton<LocalNode>();
        services.AddSingleton<LocalRouter>();
        services.AddSingleton<LocalAttempts>();
        services.AddSingleton(provider => new PeerLinks(
            provider.GetRequiredService<LocalNode>(),
            options.Links,
            provider.GetRequiredService<IGrainFactory>(),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<PeerLinks>>()));
        services.AddSingleton<TrustedKeys>();
        services.AddSingleton<Readiness>();
        services.AddSingleton<StartingPace>();
        services.AddSingleton(provider => new SqlState(
            provider.GetRequiredService<LocalNode>(), provider.GetRequiredService<RouteSeal>(), options.PlanOnDisk));
        services.AddSingleton<PlanClient>();
        services.AddSingleton<NodeSurvey>();
        services.AddSingleton<FormatMigration>();
        services.AddSingleton<NodeOpener>();
        services.AddSingleton<NodeExit>();
        services.AddSingleton<IBackgroundLoop, SampleLoop>();
        services.AddSingleton<IBackgroundLoop, PlanLoop>();
        services.AddSingleton<IBackgroundLoop, KeeperLoop>();
        services.AddSingleton<IBackgroundLoop, LostLogWatch>();
        services.AddSingleton<IBackgroundLoop, DiskMarkLoop>();
        services.AddSingleton<IBackgroundLoop, EncryptionLoop>();
        services.AddSingleton(HistoryOf).AddSingleton<RouteWatch>().AddSingleton<HistoryLoop>();
        services.AddSingleton<IBackgroundLoop>(static provider => provider.GetRequiredService<HistoryLoop>());
        services.AddSingleton<IOwnCluster, OwnCluster>().AddSingleton<BackupStatus>().AddSingleton<NodeBackups>();
        services.AddSingleton<RestoreNote>();
        services.AddSingleton<IBackgroundLoop, BackupLoop>();
        HealthServices.AddTo(services);
        services.AddSingleton<NodeService>();
        services.AddSingleton<INode>(provider => provider.GetRequiredService<NodeService>());
    }
}
