using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>A poll that waits for jobs.</summary>
internal sealed record Poll(ulong Token, RoutePolls Route, int JobsMax, MonoMs Deadline);

/// <summary>A job that waits for a poll. <paramref name="From"/> is the node that has handed it over.</summary>
internal readonly record struct HeldJob(PulledJob Job, NodeId From, MonoMs Until);

/// <summary>The polls of one route on this node, and the jobs that are announced or on their way to them.</summary>
/// <remarks>A job is claimed for the route and not for one poll, because a poll returns with its first job.</remarks>
internal sealed class RoutePolls(RouteKey key)
{
    private readonly List<(NodeId Node, Supply Supply, MonoMs Until)> _supplies = [];

    public RouteKey Key => key;

    /// <summary>The waiting polls, oldest first.</summary>
    public LinkedList<Poll> Polls { get; } = [];

    public Queue<HeldJob> Jobs { get; } = new();

    /// <summary>How many jobs the waiting polls would take.</summary>
    public int WantedCount { get; set; }

    /// <summary>How many more jobs the open grants may bring.</summary>
    public int GrantedCount { get; set; }

    /// <summary>The route is watched until this time, so that a worker's next poll finds it announced.</summary>
    public MonoMs WatchedUntil { get; set; }

    /// <summary>Whether the route waits for its turn in <see cref="Node.Polls"/>.</summary>
    public bool HasNews { get; set; }

    public void OnSupply(NodeId node, Supply supply, MonoMs now)
    {
        _supplies.RemoveAll(known => known.Node == node);
        if (supply.Count > 0)
        {
            _supplies.Add((node, supply, now + PullTiming.WatchMs));
        }
    }

    /// <summary>Divides the free slots among the nodes that have jobs. The one with the oldest job comes first, so a
    /// single slot goes there.</summary>
    public void Divide(MonoMs now, List<(NodeId Node, int SlotCount)> into)
    {
        var freeCount = Math.Min(WantedCount, PullTiming.RouteJobsMax) - GrantedCount - Jobs.Count;
        if (freeCount <= 0 || _supplies.Count == 0)
        {
            return;
        }

        _supplies.RemoveAll(known => known.Until <= now || known.Supply.Count == 0);
        _supplies.Sort(static (a, b) => (a.Supply.OldestDue.Value, a.Node.Value)
            .CompareTo((b.Supply.OldestDue.Value, b.Node.Value)));
        var announcedCount = 0L;
        _supplies.ForEach(known => announcedCount += known.Supply.Count);
        for (var i = 0; i < _supplies.Count && freeCount > 0; i++)
        {
            var (node, supply, until) = _supplies[i];
            announcedCount -= supply.Count;

            // A node gets more than an even part if the others have too few jobs for theirs.
            var evenCount = (freeCount + _supplies.Count - i - 1) / (_supplies.Count - i);
            var count = (int)Math.Min(supply.Count, Math.Max(evenCount, freeCount - announcedCount));
            _supplies[i] = (node, supply with { Count = supply.Count - count }, until);
            freeCount -= count;
            into.Add((node, count));
        }
    }
}
