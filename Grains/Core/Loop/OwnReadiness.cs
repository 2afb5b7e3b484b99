using System.Linq;
using TimeMachine.Core.Cluster;

namespace TimeMachine.Core.Loop;

/// <summary>What a node knows of its readiness by itself. A ready node also needs <see cref="NodeFilling"/>.</summary>
public static class OwnReadiness
{
    /// <summary>The reason of a node that has no contact with a leader of the system group.</summary>
    public const string Unconfirmed = "the system group has not confirmed the routes for a while";

    public const string Drained = "the node is drained";

    private const long OldestDueMsMax = 5_000;

    /// <summary>Returns why the node cannot send the jobs of the vnodes that it leads; empty if it can.</summary>
    public static string ReasonOf(NodeLoop loop)
    {
        if (loop.IsLogLost)
        {
            return "the node's log is lost, and the other nodes have not filled it again yet";
        }

        if (loop.AwaitingPeersCount > 0)
        {
            return "the node's job stores are missing, and the other nodes have not replaced them yet";
        }

        var core = loop.Core;
        if (core.Engine.LevelMissing is var missing && missing > FeatureLevel.None)
        {
            return VersionTooOldException.TextOf(missing, core.Engine.LevelMax);
        }

        if (core.IsLeaving)
        {
            return Drained;
        }

        if (!core.Gate.IsConfirmed(loop.Now))
        {
            return Unconfirmed;
        }

        if (!core.Clock.MayLead(loop.Now))
        {
            return "the node's clock is off";
        }

        if (loop.Stopped.Count > 0)
        {
            return $"{loop.Stopped.Count} vnodes are damaged and have no other copy";
        }

        return core.Trigger.FindLate().OldestOfNodeMs > OldestDueMsMax ? "due jobs are not sent" : "";
    }

    /// <summary>Returns the groups in which the node's replica is a voter according to its own log.</summary>
    public static HashSet<GroupId> VotingGroupsOf(NodeLoop loop) =>
    [
        .. loop.Core.Engine.Groups.Where(static raft => raft.Configuration.IsVoter(raft.Self))
            .Select(static raft => raft.Group),
    ];
}
