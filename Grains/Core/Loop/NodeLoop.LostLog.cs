using System.IO;
using System.Linq;
using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Loop;

/// <content>
/// Handles a start without the log that the identity or the cluster expects. The log may be missing, belong to another
/// node, be an older copy, or have lost its end or records of unknown groups. The replicas of this disk may have cast
/// votes and acknowledged entries that are now gone, so none of them may vote again.
/// </content>
public sealed partial class NodeLoop
{
    private readonly List<int> _deferredSlots = [];

    /// <summary>
    /// Whether the node runs without replicas because its log is lost. Nothing on its disks is changed until the leader
    /// of a group creates a replica here: that leader's majority has the entries that this disk lost.
    /// </summary>
    public bool IsLogLost { get; private set; }

    private bool IsLost(LogRecoveryResult recovered) => recovered.Status == LogRecoveryStatus.Recovered
        && (HasFatalGap(recovered) || recovered.NewestEpoch < Identity.LogEpoch || IsOlderCopy(recovered));

    /// <summary>Returns whether the log has lost records of unknown groups, and cannot be continued.</summary>
    /// <remarks>Each replica has a store before it has a record, so the stores show whether a whole group is lost. The
    /// end of a replica may be lost too. That matters only while its group still has it as a member, and its rows are
    /// set aside for that long.</remarks>
    private bool HasFatalGap(LogRecoveryResult recovered)
    {
        if (!recovered.IsFramingLost)
        {
            return false;
        }

        var known = recovered.Groups.Select(static group => (group.Group, group.Replica)).Union(recovered.DeadReplicas);
        if (recovered.Groups.Count == 0 || _rows.List().Except(known).Any(rows => Identity.Owns(rows.Replica)))
        {
            return true;
        }

        var damaged = recovered.Groups.Where(static group => group.Status != GroupCondition.Ok).ToList();
        if (!recovered.Groups.All(IsKnownAlone))
        {
            return damaged.Count > 0 || _rows.ListSetAside().Count > 0;
        }

        // The intact vnodes can run. But the entries before a lost segment would be overwritten before a repair.
        return damaged.Exists(group => group.Group.IsSystem || recovered.IsSegmentLost);
    }

    private bool IsKnownAlone(RecoveredGroup group) =>
        KnownConfigurationOf(group)?.IsOnlyVoter(group.Replica) ?? IsAlone(group);

    /// <summary>Returns whether the cluster knows of a synced batch that this log does not have.</summary>
    private bool IsOlderCopy(LogRecoveryResult recovered) =>
        _options.Known.Tag == Identity.Tag && recovered.NextBatch <= _options.Known.Batch;

    /// <summary>How far the disk was written; its tag is 0 while the log is lost.</summary>
    public DiskMark Mark => IsLogLost ? default : new DiskMark(Identity.Tag, Core.Engine.Log.NeededBatch);

    /// <summary>Switches to a new disk identity, in memory only, and returns an empty log.</summary>
    /// <exception cref="InvalidDataException">A group may exist on this disk only.</exception>
    private LogRecoveryResult BeginWithoutLog(LogRecoveryResult recovered)
    {
        var own = _rows.List().Where(found => Identity.Owns(found.Replica));
        var alone = recovered.Groups.Where(IsAlone)
            .Select(static group => group.Group)
            .Concat(own.Where(IsAloneByRows).Select(static found => found.Group))
            .ToHashSet();
        if (alone.Count > 0)
        {
            throw new InvalidDataException(
                $"The log in '{_options.LogDirectory}' is not the one that belongs to '{_options.DataDirectory}', it "
                + $"has lost records, or both are an older copy. {alone.Count} groups may have no other copy. Nothing "
                + "was changed. Restore the log directory and start again. Only in a cluster whose other nodes have "
                + "all data, remove both directories instead. "
                + $"If no copy exists, keep what can still be read: {_options.RepairCommand}");
        }

        IsLogLost = true;
        Identity = new NodeIdentity(_options.NewTag, IsFormed: true);
        return LogRecovery.Recover(LogOptionsOf(), [], Now);
    }

    /// <summary>Returns whether a group may have no other copy, according to the last checkpoint of its rows.</summary>
    private bool IsAloneByRows((GroupId Group, ReplicaId Replica) found)
    {
        if (ReadPoint(found.Group, found.Replica) is not { } point)
        {
            return StartChecks.IsOfFormation(found.Replica, _options);
        }

        StartChecks.CheckHome(found.Replica, point.Configuration, _options);
        return point.Configuration.IsOnlyVoter(found.Replica);
    }

    /// <summary>Stores the new identity and begins a new log. Keeps the old log, which may be another node's.</summary>
    /// <returns>False if the disk has no room; the leader that wants a replica here retries.</returns>
    private bool TryBeginNewLog()
    {
        try
        {
            _disk.SetLogAside();
            _disk.WriteIdentity(Identity);
        }
        catch (DiskFullException)
        {
            return false;
        }

        IsLogLost = false;
        _orphans.ForEach(found => NoteLoss(found.Group, found.Replica, ReplicaRepair.FromPeers, "the log is lost"));
        _deferredSlots.ForEach(_disk.Prepare);
        _deferredSlots.Clear();
        return true;
    }

    /// <summary>Records the log's progress in the identity, so that the next start can detect a lost log.</summary>
    private void NoteLog(long synced)
    {
        var noted = Identity with
        {
            IsFormed = Identity.IsFormed || (Core.Replicas.Count > 0 && synced >= _formedBy),
            LogEpoch = Math.Max(Identity.LogEpoch, Core.Engine.Log.SyncedEpoch),
        };
        if (noted != Identity && !_isNoting)
        {
            _isNoting = true;
            _background.Run(BackgroundKind.Notes, () => WriteNote(noted));
        }
    }

    /// <summary>Retries a failed write of the identity, because an idle node may not sync again.</summary>
    private void NoteLogAgain()
    {
        if (_hasNoteFailed)
        {
            _hasNoteFailed = false;
            NoteLog(Core.Engine.Log.SyncedBatch);
        }
    }

    /// <summary>Runs in the background. It fails if disk space or file descriptors run out.</summary>
    private void WriteNote(NodeIdentity noted)
    {
        try
        {
            _disk.WriteIdentity(noted);
            _background.Post(() =>
            {
                Identity = noted;
                _isNoting = false;
                NoteLog(Core.Engine.Log.SyncedBatch);
            });
        }
        catch (IOException failure)
        {
            _background.Post(() =>
            {
                _isNoting = false;
                _hasNoteFailed = true;
                NoteDiskError(GroupId.System, failure);
            });
        }
    }
}
