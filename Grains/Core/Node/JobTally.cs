using TimeMachine.Core.Jobs;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <summary>Counts created and undelivered jobs in the vnodes that a node leads, so that each job counts on one node
/// only. When a leader changes, a few jobs may count twice or not at all.</summary>
public sealed class JobTally
{
    /// <summary>Jobs of further routes are counted under the empty key until the counts are reset.</summary>
    private const int RoutesMax = 10_000;

    private Dictionary<RouteKey, UndeliveredCounts> _undelivered = [];

    /// <summary>Jobs created since the start.</summary>
    public long CreatedCount { get; private set; }

    /// <summary>Returns and resets the counts of jobs that became dead or unknown, by route.</summary>
    public IReadOnlyDictionary<RouteKey, UndeliveredCounts> TakeUndelivered()
    {
        var taken = _undelivered;
        _undelivered = taken.Count == 0 ? taken : [];
        return taken;
    }

    internal void Add(ApplyOutput applied)
    {
        CreatedCount += applied.CreatedCount;
        foreach (var job in applied.Undelivered)
        {
            var isRoom = _undelivered.Count < RoutesMax || _undelivered.ContainsKey(job.Route);
            var route = isRoom ? job.Route : default;
            _undelivered[route] = _undelivered.GetValueOrDefault(route).With(job);
        }
    }
}
