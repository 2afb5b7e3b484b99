using System.Net;
using Orleans.Configuration;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Links;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Links;
using TimeMachine.Silo.Membership;
using TimeMachine.Silo.Monitoring;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Hosting;

internal static class OrleansSetup
{
    /// <summary>The same in every cluster: it is the first part of each grain's key in SQL.</summary>
    public const string ServiceId = "timemachine";

    /// <summary>The name of the grain storage that holds the plan.</summary>
    public const string ControlStorage = "control";

    // Orleans allocates the whole cache at the start: its default of a million entries takes 19 MB. We look up only
    // other nodes' vnodes and one grain per collection, and an evicted grain is found again by its key.
    private const int DirectoryCacheSize = 16_384;

    // Nothing is placed by load: nodes' grains are pinned, the others are stateless.
    private static readonly TimeSpan LoadPublishEvery = TimeSpan.FromMinutes(1);

    // By default, the grain of each collection would wake a thread twice a second.
    private static readonly TimeSpan IdleWorkersEvery = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan ProbeEvery = TimeSpan.FromSeconds(2);

    /// <summary>Adds the silo of a node.</summary>
    /// <returns>The settings of the peer links, which use the same TLS as the silo.</returns>
    public static PeerLinkOptions Add(ISiloBuilder silo, SiloSettings settings, SqlDatabase sql, ClusterSecret secret)
    {
        silo.Configure<ClusterOptions>(cluster =>
        {
            cluster.ClusterId = settings.Cluster.Id;
            cluster.ServiceId = ServiceId;
        });
        silo.Configure<SiloOptions>(options => options.SiloName = settings.Node.Name);
        silo.ConfigureEndpoints(
            IPAddress.Parse(settings.Listen.SiloAddress), settings.Listen.SiloPort, settings.Listen.GatewayPort);
        silo.UseAdoNetClustering(options =>
        {
            options.Invariant = sql.Invariant;
            options.ConnectionString = sql.ConnectionString;
        });
        silo.AddAdoNetGrainStorage(ControlStorage, options =>
        {
            options.GrainStorageSerializer = new PlanSerializer();
            options.Invariant = sql.Invariant;
            options.ConnectionString = sql.ConnectionString;
        });
        silo.Configure<ClusterMembershipOptions>(
            options => SetMembership(options, TimeSpan.FromSeconds(settings.Cluster.DeadAfterSeconds)));
        silo.Configure<SiloMessagingOptions>(SetMessaging);
        silo.Configure<GrainDirectoryOptions>(directory => directory.CacheSize = DirectoryCacheSize);
        silo.Configure<DeploymentLoadPublisherOptions>(
            load => load.DeploymentLoadPublisherRefreshTime = LoadPublishEvery);
        silo.Configure<StatelessWorkerOptions>(workers => workers.IdleWorkersInspectionPeriod = IdleWorkersEvery);
        StallDetection.AddTo(silo.Services);
        SilentConnections.AddTo(silo.Services);
        PeerLimits.AddBeforeTls(silo.Services, settings);
        var links = new PeerLinkOptions { Port = settings.Listen.LinkPort };
        if (settings.Tls.HasFiles())
        {
            var tls = NodeTls.Add(silo.Services, settings.Tls);
            links = links with { SecureOutbound = tls.AsClient, SecureInbound = tls.AsServer };
        }

        PortGuardSetup.Add(silo.Services, settings, secret);
        PeerLimits.AddBehindTls(silo.Services);
        MemberWatch.AddTo(silo.Services);

        if (sql.FilePath is { } file)
        {
            silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(
                _ => new JoinLock(file + "-join", TimeProvider.System));
        }
        else
        {
            silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(_ => new PostgreSqlJoinLock(sql));
        }

        if (Telemetry.IsTracing)
        {
            silo.AddActivityPropagation();
        }

        return links;
    }

    // These times are for a process that is slow or cut off. MemberWatch and JoinGate notice one that has ended.
    private static void SetMembership(ClusterMembershipOptions options, TimeSpan deadAfter)
    {
        // By default, the time between probes would depend on earlier responses.
        options.ProbeTimeout = ProbeEvery;
        options.MinProbeTimeout = ProbeEvery;
        options.MaxProbeTimeout = ProbeEvery;
        options.NumMissedProbesLimit = (int)Math.Ceiling(deadAfter / ProbeEvery);

        // A starting node may have to wait until a slow member is declared dead, and may be slow itself.
        options.MaxJoinAttemptTime += deadAfter;
        options.TableRefreshTimeout = TimeSpan.FromSeconds(5);
        options.IAmAliveTablePublishTimeout = Heartbeats.Period;
        options.NumMissedTableIAmAliveLimit = 3;
        options.DefunctSiloExpiration = TimeSpan.FromHours(1);

        // Both compare another node's start time with the local clock. A node whose clock is ahead would declare every
        // starting node dead.
        options.EvictWhenMaxJoinAttemptTimeExceeded = false;
        options.SiloGenerationRetirementAge = null;
    }

    // A failed placement means that the node is down. A retry would only delay the response.
    private static void SetMessaging(SiloMessagingOptions options)
    {
        options.ResponseTimeout = TimeSpan.FromSeconds(5);
        options.PlacementMaxRetries = 0;
    }
}
