using System.Linq;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Loop;

/// <summary>Hands over the groups of a node that is drained, or whose process is about to end.</summary>
public static class PlannedStop
{
    /// <summary>A node is preferred to another if it leads more than this many times as many groups.</summary>
    public const int WarmFactor = 3;

    /// <summary>A preferred node may have this many entries fewer than the other. One round trip sends them.</summary>
    public const int WarmLagEntriesMax = 64;

    /// <summary>Ends the node's polls, and begins a handover for each group that it leads. The caller repeats this
    /// until <see cref="CountLeft"/> is 0, because a handover may fail.</summary>
    public static void BeginHandovers(NodeLoop loop)
    {
        loop.Core.IsLeaving = true;
        var leaderCounts = CountLeaders(loop);
        foreach (var raft in loop.Core.Engine.Groups.Where(MayHandOver).ToList())
        {
            if (!loop.Core.IsHandingOver(raft.Group)
                && TakerOf(raft, CandidatesOf(loop, raft, leaderCounts)) is { } taker)
            {
                loop.Core.BeginHandover(raft.Group, taker, loop.Now);
            }
        }
    }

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

    private static bool MayHandOver(RaftCore raft) => raft.Role == RaftRole.Leader && raft.Configuration.VoterCount > 1;

    /// <summary>Returns the candidate with the highest match index. Ties are broken by the group's number, which
    /// spreads the leaders.</summary>
    private static ReplicaId? TakerOf(RaftCore raft, List<Candidate> candidates)
    {
        ReplicaId? taker = null;
        var best = new LogIndex(-1);
        foreach (var (replica, match, _) in candidates)
        {
            var isTurn = match == best && (raft.Group.Value & 1) == 1;
            if (match > best || isTurn)
            {
                (taker, best) = (replica, match);
            }
        }

        return taker;
    }

    /// <summary>Returns the other voters that respond and have a good clock. A node that leads far fewer groups than
    /// another is left out: it has probably just started, and would be slow with so many leaders at once.</summary>
    private static List<Candidate> CandidatesOf(NodeLoop loop, RaftCore raft, Dictionary<NodeId, int> leaderCounts)
    {
        var fit = new List<Candidate>();
        foreach (var member in raft.Configuration.Members)
        {
            var isOther = member.Kind == MemberKind.Voter && member.Replica != raft.Self;
            var isFit = raft.IsHeard(member.Replica, loop.Now) && loop.Core.Clock.MayLead(member.Node, loop.Now);
            if (isOther && isFit && raft.TryGetProgress(member.Replica, out var match, out _))
            {
                fit.Add(new Candidate(member.Replica, match, leaderCounts.GetValueOrDefault(member.Node)));
            }
        }

        return fit.FindAll(one => !fit.Exists(other =>
            other.LeaderCount > one.LeaderCount * WarmFactor && one.Match - other.Match <= WarmLagEntriesMax));
    }

    private static Dictionary<NodeId, int> CountLeaders(NodeLoop loop)
    {
        var counts = new Dictionary<NodeId, int>();
        foreach (var raft in loop.Core.Engine.Groups)
        {
            if (raft.Configuration.TryGet(raft.Leader, out var leader))
            {
                counts[leader.Node] = counts.GetValueOrDefault(leader.Node) + 1;
            }
        }

        return counts;
    }

    private readonly record struct Candidate(ReplicaId Replica, LogIndex Match, int LeaderCount);
}
