using System.Linq;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Loop;

/// <summary>Hands over the groups and shares of a node that is drained, or whose process is about to end.</summary>
public static class PlannedStop
{
    /// <summary>Ends the node's polls, and begins a handover for each group that it leads. The caller repeats this
    /// until <see cref="CountLeft"/> is 0, because a handover may fail.</summary>
    public static void BeginHandovers(NodeLoop loop) => loop.Core.Leave(loop.Now);

    /// <summary>Counts the groups that the node leads and another could lead, plus one if it still has jobs.</summary>
    public static int CountLeft(NodeLoop loop)
    {
        var hasJobs = loop.Core.Trigger.HasOpenHere || loop.Core.HasJobsInTransit;
        return loop.Core.Engine.Groups.Count(MayHandOver) + (hasJobs ? 1 : 0);
    }

    /// <summary>Continues a drain, or ends one that no stop has followed. The keeper then brings the leaders back.
    /// </summary>
    public static void FollowDrain(NodeLoop loop, bool isLeaving)
    {
        if (isLeaving)
        {
            BeginHandovers(loop);
        }
        else
        {
            loop.Core.IsLeaving = false;
        }
    }

    /// <summary>Stops claiming jobs, and returns the node's shares of all route limits, except the slots of open
    /// attempts and leases. This cannot be undone. Call it after each turn, for a limited time.</summary>
    /// <returns>Whether the system group has recorded that.</returns>
    public static bool TryReturnShares(NodeLoop loop)
    {
        var core = loop.Core;
        core.Trigger.IsStopping = true;
        core.Gate.Close();
        return core.Gate.IsReported && (core.SystemMachine?.Permits is not { } book || !HasSpareRecord(core, book));
    }

    /// <summary>Checkpoints the groups that have no other copy, and then closes the log. Damage to the log of the
    /// stopped node then costs no job. With copies elsewhere, the log only gets its marker. Call it after each turn,
    /// for a limited time.</summary>
    /// <returns>Whether that is complete.</returns>
    public static bool TryCoverLog(NodeLoop loop)
    {
        var alone = loop.Core.Engine.Groups.Where(static raft => raft.Configuration.IsOnlyVoter(raft.Self)).ToList();
        var behind = alone.FindAll(raft => loop.CheckpointOf(raft.Group) < raft.Log.LastIndex);
        foreach (var raft in behind.Where(raft => loop.CheckpointOf(raft.Group) < raft.AppliedIndex))
        {
            loop.Core.HastenCheckpoint(raft.Group, raft.AppliedIndex);
        }

        var log = loop.Core.Engine.Log;
        return alone.Count == 0 ? log.TryMarkEnd() : behind.Count == 0 && log.TryClose();
    }

    private static bool HasSpareRecord(NodeCore core, PermitBook book) => book.Routes.Any(route =>
    {
        var record = book.Of(route, core.Self, core.Gate.Session);
        var held = core.Gate.HeldOf(route);
        return record.Slots > held.Slots || record.Rate > held.Rate;
    });

    private static bool MayHandOver(RaftCore raft) => raft.Role == RaftRole.Leader && raft.Configuration.VoterCount > 1;
}
