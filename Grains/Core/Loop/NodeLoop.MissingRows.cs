using System.Linq;
using TimeMachine.Core.Log;

namespace TimeMachine.Core.Loop;

/// <content>
/// Handles a start at which the log exists, but the rows of some replicas are missing. Their directory might just be
/// unmounted, even on all nodes. An ended replica never returns, so each is stopped until a leader replaces it.
/// </content>
public sealed partial class NodeLoop
{
    /// <summary>The stopped groups that have other voters.</summary>
    private readonly HashSet<GroupId> _awaitingPeers = [];

    /// <summary>The number of stopped replicas whose rows were missing at the start, and that have peers.</summary>
    public int AwaitingPeersCount => _awaitingPeers.Count;

    /// <summary>Stops the replicas that have no rows, unless the log can rebuild all of them.</summary>
    /// <returns>The other groups.</returns>
    private List<RecoveredGroup> StopThoseWithoutRows(IReadOnlyList<RecoveredGroup> groups)
    {
        var present = _rows.List();
        var missing = groups.Where(group => !present.Contains((group.Group, group.Replica))).ToList();
        if (missing.TrueForAll(static group => group.BaseIndex == default))
        {
            return [.. groups];
        }

        foreach (var group in missing)
        {
            var repair = IsAlone(group) ? ReplicaRepair.None : ReplicaRepair.FromPeers;
            _stopped.Add(group.Group, group.Replica);
            if (repair == ReplicaRepair.FromPeers)
            {
                _awaitingPeers.Add(group.Group);
            }

            NoteLoss(group.Group, group.Replica, repair, $"'{_options.DataDirectory}' has no job store for it");
        }

        return [.. groups.Where(group => !_stopped.ContainsKey(group.Group))];
    }
}
