using System.Text;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Grains.Tests.Cluster;

/// <summary>Each open replica has an active grain, and that grain reports the replica's true status.</summary>
public sealed class VnodeGrainTests
{
    private const int GroupCount = SiloCluster.VNodeCount + 1;

    [Fact]
    public async Task A_node_activates_the_grains_of_its_replicas_before_anyone_calls_them()
    {
        await using var cluster = await SiloCluster.StartWithoutPlanAsync(Task.CompletedTask);

        var active = await UntilGrainsMatchAsync(cluster, GroupCount);

        Assert.Equal(["0@Silo_0", "1@Silo_0", "2@Silo_0", "3@Silo_0", "4@Silo_0"], active);
    }

    [Fact]
    public async Task The_grains_follow_the_replicas_and_report_their_state()
    {
        await using var cluster = await SiloCluster.StartAsync(nodeCount: 3, CheckpointEachEntry);
        await UntilGrainsMatchAsync(cluster, 3 * GroupCount);
        await CreateJobsAsync(cluster);

        var view = await cluster.WaitForAsync(view => view.Replicas.Length == 3 * GroupCount
            && view.Replicas.All(static replica => replica.SegmentBytes > 0)
            && view.VNodes.All(vnode => LeadersOf(view, vnode.Number).SequenceEqual([vnode.Leader])));
        var vnodes = await UntilStatusIsTrueAsync(cluster);
        (await cluster.Client.Cluster().ConfigureAsync(SiloCluster.VNodeCount, replicas: 1)).OrThrow();
        var left = await UntilGrainsMatchAsync(cluster, 3 + SiloCluster.VNodeCount);

        Assert.Equal(view.Replicas.OrderBy(replica => replica.VNode), view.Replicas);
        Assert.All(vnodes, replica => Assert.True(replica is { Term: > 0, AppliedIndex: > 1, SegmentCount: > 0 }));
        Assert.Equal(["0", "0", "0", "1", "2", "3", "4"], left.Select(key => key.Split('@')[0]));
    }

    private static void CheckpointEachEntry(IServiceCollection services)
    {
        var options = (NodeServiceOptions)services.Last(
            static service => service.ServiceType == typeof(NodeServiceOptions)).ImplementationInstance!;
        options.Checkpoints.EntriesMax = 1;
    }

    private static IEnumerable<string?> LeadersOf(ClusterView view, int vnode) => view.Replicas
        .Where(replica => replica.VNode == vnode && replica.Role == ReplicaRole.Leader).Select(replica => replica.Node);

    private static async Task CreateJobsAsync(SiloCluster cluster)
    {
        var route = new RouteSpec { Id = "hook", WebhookUrl = "http://127.0.0.1:9/" };
        (await cluster.Client.Routes("shop").PutAsync(route)).OrThrow();
        var specs = Enumerable.Range(0, 100).Select(number => new JobSpec
        {
            Id = $"{number}",
            DelayMs = 3_600_000,
            Route = "hook",
            Meta = Encoding.UTF8.GetBytes($"{number}"),
        });
        (await cluster.Client.Jobs("shop", "timeouts").CreateManyAsync([.. specs])).OrThrow();
    }

    /// <summary>Waits until the nodes have so many replicas, and Orleans lists an active grain for exactly those.
    /// </summary>
    /// <returns>The keys of the grains, in order.</returns>
    private static async Task<List<string>> UntilGrainsMatchAsync(SiloCluster cluster, int replicaCount)
    {
        var management = cluster.Services.First().GetRequiredService<IGrainFactory>().GetGrain<IManagementGrain>(0);
        for (var poll = new Poll(); ;)
        {
            var open = (await ReadNodesAsync(cluster)).Select(replica => $"{replica.VNode + 1 ?? 0}@{replica.Node}");
            var grains = await management.GetDetailedGrainStatistics(
                types: null, hostsIds: null, TestContext.Current.CancellationToken);
            var active = grains.Where(static grain => grain.GrainType.Contains("VnodeGrain", StringComparison.Ordinal))
                .Select(static grain => grain.GrainId.Key.ToString()!).Order(StringComparer.Ordinal).ToList();
            if (active.Count == replicaCount && active.SequenceEqual(open.Order(StringComparer.Ordinal)))
            {
                return active;
            }

            await poll.PauseAsync(string.Join(' ', [.. active, "for", .. open]));
        }
    }

    /// <summary>Waits until the vnodes are idle, so that the cluster's view equals the state of the nodes.</summary>
    private static async Task<List<OpenReplica>> UntilStatusIsTrueAsync(SiloCluster cluster)
    {
        for (var poll = new Poll(); ;)
        {
            var shown = (await cluster.Client.Cluster().DescribeAsync()).Replicas.Where(IsOfVNode).ToList();
            var actual = (await ReadNodesAsync(cluster)).Where(IsOfVNode).ToHashSet();
            if (actual.SetEquals(shown))
            {
                return shown;
            }

            await poll.PauseAsync(string.Join('\n', actual.Except(shown)));
        }

        static bool IsOfVNode(OpenReplica replica) => replica.VNode is not null;
    }

    /// <summary>Reads the replicas on the nodes' own threads, without their handles and grains.</summary>
    private static async Task<List<OpenReplica>> ReadNodesAsync(SiloCluster cluster)
    {
        var replicas = new List<OpenReplica>();
        foreach (var local in cluster.Services.Select(static silo => silo.GetRequiredService<LocalNode>()))
        {
            replicas.AddRange(local.Host is not { } host ? [] : await host.AskLoopAsync(loop => (
                from raft in loop.Core.Engine.Groups
                let rows = (RowTree)loop.Core.Find(raft.Group)!.Store
                select new OpenReplica
                {
                    Node = local.Name,
                    VNode = raft.Group.IsSystem ? null : raft.Group.Value - 1,
                    Role = raft.Leader == raft.Self ? ReplicaRole.Leader : ReplicaRole.Follower,
                    Term = raft.Term.Value,
                    AppliedIndex = raft.AppliedIndex.Value,
                    SegmentCount = rows.SegmentCount,
                    SegmentBytes = rows.SegmentBytes,
                    MemoryBytes = rows.FreshBytes,
                }).ToList()));
        }

        return replicas;
    }
}
