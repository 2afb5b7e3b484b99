using System.Linq;

namespace TimeMachine.Core.Peers;

/// <summary>A voter that responds to its leader.</summary>
/// <param name="Replica">The voter.</param>
/// <param name="Standing">The standing of its node.</param>
/// <param name="LagEntries">How many entries it lacks.</param>
/// <param name="LeaderCount">How many groups its node leads.</param>
internal readonly record struct Candidate(ReplicaId Replica, Standing Standing, long LagEntries, int LeaderCount = 0);

/// <summary>Chooses the next leader of a group: in a stop, for a full or impaired node, and for the keeper.</summary>
/// <remarks>See docs/adr/0044-leaders-move-to-nodes-that-can-send.md.</remarks>
public static class NextLeader
{
    /// <summary>One round trip sends this many entries, so a lag of this size does not delay a handover.</summary>
    public const int NearEntriesMax = 64;

    /// <summary>A node is preferred to another if it leads more than this many times as many groups.</summary>
    public const int WarmFactor = 3;

    /// <summary>Returns the best candidate that has at least a required standing; null if there is none.</summary>
    internal static ReplicaId? Choose(GroupId group, IEnumerable<Candidate> candidates, Standing required)
    {
        var left = candidates.Where(candidate => StandingOf(candidate) >= required).ToList();
        if (left.Count == 0)
        {
            return null;
        }

        // The group accepts no change until the next leader has all entries.
        var nearLag = left.Min(static candidate => candidate.LagEntries) + NearEntriesMax;
        left.RemoveAll(candidate => candidate.LagEntries > nearLag);

        var bestStanding = left.Max(StandingOf);
        left.RemoveAll(candidate => StandingOf(candidate) < bestStanding);

        // A node that leads far fewer groups has probably just started, and would be slow with many leaders at once.
        var mostLeaders = left.Max(static candidate => candidate.LeaderCount);
        left.RemoveAll(candidate => candidate.LeaderCount * WarmFactor < mostLeaders);

        var leastLag = left.Min(static candidate => candidate.LagEntries);
        left.RemoveAll(candidate => candidate.LagEntries > leastLag);

        // The group's number breaks a tie, which spreads the leaders.
        return left[group.Value % left.Count].Replica;
    }

    /// <summary>A fit node's offer does not count for a group in which it is far behind.</summary>
    private static Standing StandingOf(Candidate candidate) =>
        candidate is { Standing: Standing.Fit, LagEntries: > NearEntriesMax } ? Standing.Reluctant : candidate.Standing;
}
