using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.Hosting;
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
using TimeMachine.Grains.Placement;
using TimeMachine.Grains.RaftLog;
using TimeMachine.Grains.Routing;
using TimeMachine.Grains.Sealing;
using TimeMachine.Grains.Vnodes;

namespace TimeMachine.Grains;

/// <summary>Makes a silo a node.</summary>
public static class TimeMachineSiloExtensions
{
    /// <summary>Adds the node: it opens its disk when the silo has joined the cluster, and leaves in good order when
    /// the silo stops.</summary>
    /// <param name="silo">The silo; it has a grain storage of the name "control", and the node's name as its own.
    /// </param>
    /// <param name="options">What the node is told, checked.</param>
    public static ISiloBuilder AddTimeMachineNode(this ISiloBuilder silo, NodeServiceOptions options)
    {
        ArgumentNullException.ThrowIfNull(silo);
        ArgumentNullException.ThrowIfNull(options);
        if (options.CallToken.Length == 0 || options.RouteKeys.Count == 0)
        {
            throw new ArgumentException(
                "A node needs a secret CallToken and at least one of RouteKeys, the same on all nodes. See "
                    + "docs/upgrade.md.",
                nameof(options));
        }

        ArgumentException.ThrowIfNullOrEmpty(options.AuditCategory);
        AddServices(silo.Services, options);
        silo.AddOutgoingGrainCallFilter<NodeCallFilter>();
        silo.AddIncomingGrainCallFilter<IdleGrains>();
        silo.AddIncomingGrainCallFilter<ClientFilter>();
        silo.AddIncomingGrainCallFilter<ClientAudit>();
        silo.Services.AddSingleton<IBackgroundLoop, VnodeActivations>();
        silo.Services.AddPlacementDirector<NodePinnedStrategy, NodePinnedDirector>();
        silo.Services.AddGrainDirectory(EmptyDirectory.Name, (_, _) => new EmptyDirectory());
        if (!options.HostRunsSteps)
        {
            silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, EmbeddedNode>();
        }

        return silo;
    }

    /// <summary>Adds the services that a node has with and without a silo.</summary>
    internal static void AddServices(IServiceCollection services, NodeServiceOptions options)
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
        services.AddSingleton<IBackgroundLoop, BackupLoop>();
        HealthServices.AddTo(services);
        services.AddSingleton<NodeService>();
        services.AddSingleton<INode>(provider => provider.GetRequiredService<NodeService>());
    }
}
