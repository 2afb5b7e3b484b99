using TimeMachine.Core.Peers;

namespace TimeMachine.Core.Node;

/// <summary>The slots that this node has granted to leaders. It makes sure that each job of a grant counts once,
/// although messages may be lost, duplicated and reordered.</summary>
internal sealed class OpenGrants(PeerView peers)
{
    /// <summary>How long the jobs of a lapsed grant are still recognized and released, in ms. Later ones could be
    /// duplicates of running jobs, so they are dropped, and their leases lapse.</summary>
    public const int RememberedMs = 10_000;

    private readonly Dictionary<long, OpenGrant> _grants = [];
    private readonly Queue<OpenGrant> _open = new();
    private readonly Queue<OpenGrant> _remembered = new();
    private long _lastNumber;

    public MonoMs NextDeadline => _open.TryPeek(out var grant) ? grant.LapsesAt : MonoMs.Never;

    /// <returns>The grant's number.</returns>
    public long Add(RoutePolls route, NodeId node, int slotCount, MonoMs now)
    {
        var grant = new OpenGrant(++_lastNumber, route, node, now + PullTiming.GrantMs)
        {
            LeftCount = slotCount,
            EmptyCount = slotCount,
            ExpectedBytes = route.BytesOf(slotCount),
        };
        route.AddBytes(grant.ExpectedBytes);
        route.GrantedCount += slotCount;
        route.EverGrantedCount += slotCount;
        _grants.Add(grant.Number, grant);
        _open.Enqueue(grant);
        return grant.Number;
    }

    /// <summary>Returns whether a known grant is for workers that send receipts.</summary>
    public bool SendsReceipts(long number) => _grants.TryGetValue(number, out var grant) && grant.Route.SendsReceipts;

    /// <summary>Notes a message about a grant. <paramref name="isLate"/> is whether the grant has lapsed.</summary>
    /// <returns>False if the message may be a duplicate.</returns>
    public bool TryTake(NodeId from, PullSupply supply, MonoMs now, out bool isLate)
    {
        var isKnown = _grants.TryGetValue(supply.Grant, out var grant) && grant.Node == from;
        isLate = !isKnown || now >= grant!.LapsesAt;
        if (!isKnown || !grant!.Seen.Add(supply.LeftCount))
        {
            return false;
        }

        Lower(grant, Math.Min(grant.LeftCount, supply.LeftCount));
        foreach (var job in supply.Handed.Jobs)
        {
            ExpectLess(grant, job.Bytes);
        }

        grant.EmptyCount -= supply.Handed.Jobs.Count;
        if (grant.EmptyCount <= 0)
        {
            // A job has arrived for every slot, so any further job is a duplicate.
            _grants.Remove(grant.Number);
        }

        return true;
    }

    /// <summary>Frees the slots of the next lapsed grant, and forgets the jobs that its node had announced.</summary>
    /// <returns>The grant's route; null if no grant with slots has lapsed.</returns>
    public RoutePolls? TakeLapsed(MonoMs now)
    {
        while (_remembered.TryPeek(out var old) && now - old.LapsesAt >= RememberedMs)
        {
            _grants.Remove(_remembered.Dequeue().Number);
        }

        while (_open.TryPeek(out var grant) && (grant.LeftCount == 0 || grant.LapsesAt <= now))
        {
            _open.Dequeue();
            if (grant.EmptyCount > 0)
            {
                _remembered.Enqueue(grant);
            }

            if (grant.LeftCount > 0)
            {
                Lapse(grant, now);
                return grant.Route;
            }
        }

        return null;
    }

    private void Lapse(OpenGrant grant, MonoMs now)
    {
        Lower(grant, leftCount: 0);
        grant.Route.OnSupply(grant.Node, default, now);
        if (!grant.Route.SendsReceipts)
        {
            peers.NoteLoss(grant.Node);
        }
    }

    private static void Lower(OpenGrant grant, int leftCount)
    {
        grant.Route.GrantedCount -= grant.LeftCount - leftCount;
        grant.LeftCount = leftCount;

        // Returned slots alone free no bytes: the leader also returns them if the jobs are larger than expected.
        if (leftCount == 0)
        {
            ExpectLess(grant, grant.ExpectedBytes);
        }
    }

    private static void ExpectLess(OpenGrant grant, long bytes)
    {
        var freedBytes = Math.Min(bytes, grant.ExpectedBytes);
        grant.ExpectedBytes -= freedBytes;
        grant.Route.AddBytes(-freedBytes);
    }

    private sealed record OpenGrant(long Number, RoutePolls Route, NodeId Node, MonoMs LapsesAt)
    {
        public int LeftCount { get; set; }

        /// <summary>Counts the slots for which no job has arrived.</summary>
        public int EmptyCount { get; set; }

        public long ExpectedBytes { get; set; }

        public HashSet<int> Seen { get; } = [];
    }
}
