namespace TimeMachine.Core.Raft;

/// <summary>Questions about all peers of a leader.</summary>
internal static class PeerList
{
    public static Progress? Of(this List<Progress> peers, ReplicaId replica)
    {
        foreach (var peer in peers)
        {
            if (peer.Replica == replica)
            {
                return peer;
            }
        }

        return null;
    }

    /// <summary>Returns the highest value that a majority of the voters has reached.</summary>
    /// <param name="peers">The leader's peers.</param>
    /// <param name="own">The leader's value; null if it is not a voter.</param>
    /// <param name="valueOf">Returns a peer's value.</param>
    public static long QuorumOf(this List<Progress> peers, long? own, Func<Progress, long> valueOf)
    {
        Span<long> values = stackalloc long[Configuration.VotersMax];
        var count = 0;
        if (own is not null)
        {
            values[count++] = own.Value;
        }

        foreach (var peer in peers)
        {
            if (peer.IsVoter)
            {
                values[count++] = valueOf(peer);
            }
        }

        return Quorum.Reached(values[..count]);
    }

    /// <summary>Returns the voter with the highest match index; null if no peer is a voter.</summary>
    public static Progress? FurthestVoter(this List<Progress> peers)
    {
        Progress? best = null;
        foreach (var peer in peers)
        {
            if (peer.IsVoter && (best is null || peer.Match > best.Match))
            {
                best = peer;
            }
        }

        return best;
    }

    /// <summary>Returns the index after which the peers that have responded since a time still need entries.</summary>
    public static LogIndex NeededAfter(this List<Progress> peers, LogIndex last, MonoMs heardSince)
    {
        var index = last;
        foreach (var peer in peers)
        {
            var reached = peer.State == ProgressState.Replicate ? peer.Match : peer.Next - 1;
            if (peer.HeardAt >= heardSince && reached < index)
            {
                index = reached;
            }
        }

        return index;
    }

    /// <summary>Returns whether each peer has responded in a round, and has applied the whole log.</summary>
    public static bool AreSettled(this List<Progress> peers, long round, LogIndex last)
    {
        foreach (var peer in peers)
        {
            if (peer.Round != round || !peer.HasApplied(last))
            {
                return false;
            }
        }

        return true;
    }
}
