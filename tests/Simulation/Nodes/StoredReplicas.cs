using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Disk;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Nodes;

/// <summary>The snapshots of a node's replicas on its checkpoint disk, one for each group.</summary>
internal sealed class StoredReplicas(SimHost host, long firstKey)
{
    private readonly Dictionary<GroupId, ReplicaId> _owners = [];
    private readonly Dictionary<GroupId, ReplicaId> _openedLast = [];

    /// <summary>The errors that the disk's files meet.</summary>
    public PassingErrors Errors => host.DiskErrors;

    /// <summary>Whether the disk has no room.</summary>
    public bool IsFull => host.CheckpointDisk.IsFull;

    /// <summary>Lists the replicas that have snapshots. As on a real disk, a damaged one is not missing.</summary>
    public IReadOnlyList<(GroupId Group, ReplicaId Replica)> List()
    {
        var found = new List<(GroupId, ReplicaId)>();
        foreach (var key in host.CheckpointDisk.Keys.Where(key => key >= firstKey))
        {
            var group = new GroupId((int)(key - firstKey));
            var isWhole = host.CheckpointDisk.Read(key, out var snapshot) == SnapshotStatus.Ok;
            found.Add((group, isWhole ? ((StoredReplica)snapshot!).Replica : _owners[group]));
        }

        return found;
    }

    /// <summary>Returns whether a replica's snapshot was damaged.</summary>
    public bool IsDamaged(GroupId group, ReplicaId replica) =>
        host.CheckpointDisk.IsDamaged(KeyOf(group)) && _owners.GetValueOrDefault(group) == replica;

    /// <summary>Fails a read of a replica's rows once its snapshot is damaged. The product reads blocks when it needs
    /// them, so a running process finds the damage too.</summary>
    /// <exception cref="RowsDamagedException">The snapshot is damaged.</exception>
    public void CheckRead(GroupId group, ReplicaId replica)
    {
        if (host.CheckpointDisk.IsTouched && IsDamaged(group, replica))
        {
            throw new RowsDamagedException($"the snapshot of group {group} is damaged");
        }
    }

    /// <summary>Finds a replica's snapshot; null if there is none, or it is damaged.</summary>
    public StoredReplica? Find(GroupId group, ReplicaId replica) =>
        host.CheckpointDisk.Read(KeyOf(group), out var snapshot) == SnapshotStatus.Ok
            && snapshot is StoredReplica stored && stored.Replica == replica
            ? stored
            : null;

    /// <summary>Notes that the node opens a replica.</summary>
    public void OnOpened(GroupId group, ReplicaId replica) => _openedLast[group] = replica;

    /// <summary>Replaces a group's snapshot. The late checkpoint of an ended replica does not replace its successor's
    /// snapshot, because on a real disk each has its own directory.</summary>
    public void Put(GroupId group, StoredReplica stored)
    {
        if (_openedLast.TryGetValue(group, out var last) && last != stored.Replica && Find(group, last) is not null)
        {
            return;
        }

        _owners[group] = stored.Replica;
        host.CheckpointDisk.PutNow(KeyOf(group), stored);
    }

    /// <summary>Removes a replica's snapshot.</summary>
    public void Delete(GroupId group, ReplicaId replica)
    {
        if (IsDamaged(group, replica) || Find(group, replica) is not null)
        {
            host.CheckpointDisk.DeleteNow(KeyOf(group));
        }
    }

    private long KeyOf(GroupId group) => firstKey + group.Value;
}
