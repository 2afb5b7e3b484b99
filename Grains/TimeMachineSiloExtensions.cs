using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.Hosting;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Front;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Grains.Placement;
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
        NodeServices.AddTo(silo.Services, options);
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
}
