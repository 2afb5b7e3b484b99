using System.Net;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Offline;

namespace TimeMachine.Grains.Direct;

/// <summary>Adds a node that has no peers, and therefore no silo. Its host must run the node's steps.</summary>
/// <remarks>Source: docs/adr/0099-a-local-node-has-no-silo.md.</remarks>
public static class DirectNode
{
    /// <param name="services">The services of the host.</param>
    /// <param name="options">The node's settings.</param>
    /// <param name="address">The address that the cluster's description shows.</param>
    /// <param name="directory">The directory of the plan's file.</param>
    /// <param name="plan">The content of that file.</param>
    public static void AddTo(
        IServiceCollection services, NodeServiceOptions options, IPEndPoint address, string directory, PlanRecord plan)
    {
        ArgumentNullException.ThrowIfNull(options);
        var member = new OnlyMember(options.Node.Name, address);
        NodeServices.AddTo(services, options);
        DirectGrains.AddTo(services)
            .AddSingleton<IClusterMembershipService>(member)
            .AddSingleton<ILocalSiloDetails>(member)
            .AddSingleton(CreatePlan);

        IPlanGrain CreatePlan(IServiceProvider provider)
        {
            var news = provider.GetRequiredService<LocalNode>().PlanNews;
            var known = provider.GetRequiredService<SqlState>();
            return new DirectPlan(directory, plan, Announce, provider.GetRequiredService<TimeProvider>()).Grain;

            void Announce(ClusterPlan next)
            {
                known.Note(next);
                news.OnAnnounced(next.Revision);
            }
        }
    }
}
