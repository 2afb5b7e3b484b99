namespace TimeMachine.Simulation.Nodes;

/// <summary>Checks that a replica begins no checkpoint between the last part of a snapshot and its installation, and
/// that an earlier one is written first. Otherwise the older rows could replace the snapshot.</summary>
/// <param name="violate">Reports a rule and a text.</param>
/// <param name="onWhole">Called when all parts of a group's snapshot have arrived.</param>
internal sealed class InstallChecker(Action<string, string> violate, Action<GroupId> onWhole)
{
    /// <summary>The replicas that have received a snapshot, and whether each has begun a checkpoint since.</summary>
    private readonly Dictionary<(GroupId, ReplicaId), bool> _hasCheckpointed = [];
    private readonly HashSet<(GroupId, ReplicaId)> _unwritten = [];

    public void OnOpened(GroupId group, ReplicaId replica)
    {
        _hasCheckpointed.Remove((group, replica));
        _unwritten.Remove((group, replica));
    }

    public void OnWriting(GroupId group, ReplicaId replica) => _unwritten.Remove((group, replica));

    public void OnWhole(GroupId group, ReplicaId replica)
    {
        _hasCheckpointed[(group, replica)] = false;
        onWhole(group);
    }

    public void OnCheckpoint(GroupId group, ReplicaId replica)
    {
        _unwritten.Add((group, replica));
        if (_hasCheckpointed.ContainsKey((group, replica)))
        {
            _hasCheckpointed[(group, replica)] = true;
        }
    }

    public void CheckFinish(GroupId group, ReplicaId replica)
    {
        if (_hasCheckpointed.Remove((group, replica), out var hasCheckpointed) && hasCheckpointed)
        {
            violate("checkpoint-in-install", $"replica {replica} of group {group} began a checkpoint of its old rows");
        }
        else if (_unwritten.Contains((group, replica)))
        {
            violate("checkpoint-in-install", $"replica {replica} of group {group} still writes its old rows");
        }
    }
}
