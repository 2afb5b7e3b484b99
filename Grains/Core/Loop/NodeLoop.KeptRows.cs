using System.Linq;

namespace TimeMachine.Core.Loop;

/// <content>
/// Keeps rows that no replica uses until their replacement is complete: damaged rows, rows from before a lost log, and
/// rows that the log does not mention. Equal nodes may fail alike, so these can be the last copy of some jobs. In a
/// group that has lost its majority, no replacement is known to be complete, so they are never deleted.
/// </content>
public sealed partial class NodeLoop
{
    /// <summary>Rows that are still in their place, although the log has no such replica.</summary>
    private readonly List<(GroupId Group, ReplicaId Replica)> _orphans = [];

    /// <summary>Groups that have lost a replica here, and wait for its replacement.</summary>
    private readonly SortedSet<int> _unreplaced = [];

    /// <summary>Lost replicas whose rows are not set aside yet.</summary>
    private readonly HashSet<ReplicaId> _toSetAside = [];

    /// <summary>Ended replicas of earlier generations.</summary>
    private readonly HashSet<ReplicaId> _superseded = [];

    /// <summary>The number of groups whose replica here is damaged or lost, and not completely replaced.</summary>
    public int DamagedCount => _unreplaced.Union(_stopped.Keys.Select(static group => group.Value)).Count();

    /// <summary>The number of file operations that have failed without proving damage.</summary>
    public long DiskErrorCount { get; private set; }

    /// <summary>Lists the groups that keep old rows here.</summary>
    public List<GroupId> ListKept() => IsLogLost
        ? []
        : [.. _unreplaced.Select(static group => new GroupId(group)).Union(_orphans.Select(static rows => rows.Group))];

    /// <summary>Deletes the old rows of a group. The caller must know that their replacement is complete.</summary>
    public void DeleteKept(GroupId group)
    {
        if (_awaitingPeers.Contains(group))
        {
            // Its rows are set aside first, in case they have returned. The next call deletes them.
            GiveUpStopped(group);
            return;
        }

        if (Core.Engine.GenerationOf(group) > 0)
        {
            _orphans.FindAll(rows => rows.Group == group).ForEach(rows => _observer.OnKept(group, rows.Replica));
            _orphans.RemoveAll(rows => rows.Group == group);
            _unreplaced.Remove(group.Value);
            return;
        }

        foreach (var (_, replica) in _orphans.FindAll(rows => rows.Group == group))
        {
            _background.Run(BackgroundKind.Snapshots, () => _rows.Delete(group, replica));
        }

        _orphans.RemoveAll(rows => rows.Group == group);
        if (_unreplaced.Remove(group.Value))
        {
            _background.Run(BackgroundKind.Snapshots, () => _rows.DeleteSetAside(group));
            _observer.OnReplaced(group);
        }
    }

    /// <summary>Finds the rows that earlier processes have left.</summary>
    private void FindKept(IEnumerable<(GroupId Group, ReplicaId Replica)> known)
    {
        _orphans.AddRange(_rows.List().Except(known));
        var ofLostLog = _orphans.Where(rows => !Identity.Owns(rows.Replica)).Select(static rows => rows.Group);
        _unreplaced.UnionWith(_rows.ListSetAside().Concat(ofLostLog).Select(static group => group.Value));
    }

    private void NoteLoss(GroupId group, ReplicaId replica, ReplicaRepair repair, string reason)
    {
        _observer.OnLost(new ReplicaLoss(group, replica, repair, reason));
        if (repair != ReplicaRepair.None)
        {
            _unreplaced.Add(group.Value);
        }
    }

    internal void NoteDiskError(GroupId group, Exception failure)
    {
        DiskErrorCount++;
        _observer.OnDiskError(group, failure);
    }

    /// <summary>Disposes of the rows of a replica whose end is durable.</summary>
    private void DeleteOrSetAside(GroupId group, ReplicaId replica)
    {
        if (_superseded.Contains(replica))
        {
            _orphans.Add((group, replica));
            return;
        }

        if (!_toSetAside.Remove(replica))
        {
            _background.Run(BackgroundKind.Snapshots, () => _rows.Delete(group, replica));
            return;
        }

        // The replacement may have been completed while these rows waited for a checkpoint to end.
        _unreplaced.Add(group.Value);
        _background.Run(BackgroundKind.Snapshots, () => _rows.SetAside(group, replica));
    }

    private void DeleteReplaced()
    {
        if (_unreplaced.Count + _orphans.Count > 0)
        {
            ListKept().FindAll(IsComplete).ForEach(DeleteKept);
        }
    }

    /// <summary>Returns whether a group's replica here has a checkpoint that includes the entry that made it a member.
    /// That entry is newer than all that an earlier replica on this node has applied.</summary>
    private bool IsComplete(GroupId group) =>
        Core.Find(group) is { IsDamaged: false } && Core.Engine.Find(group) is { } raft
        && raft.Configuration.TryGet(raft.Self, out _)
        && CheckpointOf(group).Value >= Math.Max(1, raft.ConfigurationIndex.Value);
}
