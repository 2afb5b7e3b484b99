using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Loop;

/// <summary>The rows of a node's replicas on disk.</summary>
/// <remarks>Only <see cref="RowsDamagedException"/> means damage. Any other exception leaves the rows intact.</remarks>
public interface IRowDisk
{
    /// <summary>Whether the indexes of the rows fill their memory, so that the node must accept no new jobs.</summary>
    public bool IsIndexFull => false;

    /// <summary>The memory of the stores' filters and indexes.</summary>
    public long IndexBytes => 0;

    /// <summary>Lists the replicas that have rows here, in no particular order.</summary>
    public IReadOnlyList<(GroupId Group, ReplicaId Replica)> List();

    /// <summary>Opens a replica's rows as of its last checkpoint; without one they are empty.</summary>
    /// <exception cref="RowsDamagedException">The rows are damaged.</exception>
    /// <exception cref="DiskFullException">There is no room to open them.</exception>
    public IReplicaStore Open(GroupId group, ReplicaId replica);

    /// <summary>Records durably that a replica's rows were found damaged. <see cref="Open"/> then reads all of them,
    /// until they are intact or replaced. Called in the background.</summary>
    public void NoteDamage(GroupId group, ReplicaId replica)
    {
    }

    /// <summary>Sets whether this node is the only voter of all its groups.</summary>
    public void Configure(bool isOnlyCopy)
    {
    }

    /// <summary>Deletes a replica's rows. Its store must be closed.</summary>
    public void Delete(GroupId group, ReplicaId replica);

    /// <summary>Moves a replica's damaged rows to a place where nothing opens them, atomically and durably. Its store
    /// must be closed. A group keeps its first such rows and its latest ones.</summary>
    public void SetAside(GroupId group, ReplicaId replica);

    /// <summary>Like <see cref="SetAside"/>, but leaves an empty store, which a start does not report as missing.
    /// </summary>
    public void SetAsideAndEmpty(GroupId group, ReplicaId replica) => SetAside(group, replica);

    /// <summary>Lists the groups that have rows set aside.</summary>
    public IReadOnlyList<GroupId> ListSetAside();

    /// <summary>Deletes the rows of a group that were set aside.</summary>
    public void DeleteSetAside(GroupId group);

    /// <summary>Begins to receive a snapshot while the current rows stay in use. Called in the background.</summary>
    /// <exception cref="RowsDamagedException">The current rows are damaged.</exception>
    /// <exception cref="DiskFullException">There is no room.</exception>
    public IReplicaInstall BeginInstall(GroupId group, ReplicaId replica);
}
