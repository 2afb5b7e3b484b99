namespace TimeMachine.Simulation.Nodes;

/// <summary>Checks that a replica begins no checkpoint between the last part of a snapshot and its installation. The
/// older rows could replace the snapshot, but only if their write happens to end later.</summary>
/// <param name="violate">Reports a rule and a text.</param>
/// <param name="onWhole">Called when all parts of a group's snapshot have arrived.</param>
internal sealed class InstallChecker(Action<string, string> violate, Action<GroupId> onWhole)
{
    /// <summary>The replicas that have received a snapshot, and whether each has begun a checkpoint since.</summary>
    private readonly Dictionary<(GroupId, ReplicaId), bool> _hasCheckpointed = [];

    public void OnOpened(GroupId group, ReplicaId replica) => _hasCheckpointed.Remove((group, replica));

    public void OnWhole(GroupId group, ReplicaId replica)
    {
        _hasCheckpointed[(group, replica)] = false;
        onWhole(group);
    }

    public void OnCheckpoint(GroupId group, ReplicaId replica)
    {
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
    }
}
