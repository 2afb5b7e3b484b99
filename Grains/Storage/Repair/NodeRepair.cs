using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Core.Node.Salvage;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.Legacy;

namespace TimeMachine.Storage.Repair;

/// <summary>Repairs the directories of a stopped node, where no other node has an intact copy.</summary>
/// <remarks>It builds a new store for each damaged replica, and a new log for all replicas. The old files are
/// kept. See docs/adr/0071-an-offline-repair.md.</remarks>
public sealed class NodeRepair(IFileSystem files, RepairOptions options)
{
    private const int NamesShownMax = 20;

    /// <summary>The new log's epochs begin this far above the known ones, because a lost segment may have had higher
    /// ones.</summary>
    private const uint EpochsApart = 1 << 16;

    /// <summary>No log syncs this many batches in a millisecond.</summary>
    private const long BatchesPerMsMax = 1_000;

    private readonly RepairFiles _paths = new(files, options);

    /// <summary>Whether a repair was interrupted while it switched to its new files. No node may start then.</summary>
    public bool IsInterrupted => _paths.IsCommitted;

    /// <summary>Runs the repair, or finishes an interrupted one. The caller must hold the directories' locks.</summary>
    /// <exception cref="InvalidDataException">The directories cannot be repaired, and stay as they are.</exception>
    /// <exception cref="IOException">A file cannot be opened or written. The repair can be repeated.</exception>
    public RepairReport Run()
    {
        if (_paths.IsCommitted)
        {
            _paths.Switch();
            return new RepairReport { File = _paths.Report, Text = _paths.ReadReport() };
        }

        _paths.Discard();
        var report = BuildOrDiscard();
        if (report.File is not null)
        {
            _paths.Switch();
        }

        return report;
    }

    /// <summary>Keeps a replica's term, vote and entries, so that Raft continues as after a restart.</summary>
    private static void Copy(FoundReplica replica, AppliedPoint? repaired, NewLog log)
    {
        var group = replica.Group;
        var old = replica.IsLogIntact ? replica.Log : null;
        var baseIndex = repaired?.Index ?? old!.BaseIndex;
        var baseTerm = repaired?.Term ?? old!.BaseTerm;
        var configuration = repaired?.Configuration.Encode() ?? old!.BaseConfiguration.ToArray();
        log.Add(to => to.StartGroup(group, replica.Replica, baseIndex, baseTerm, configuration));
        foreach (var entry in (old?.Entries ?? []).Where(entry => entry.Index > baseIndex))
        {
            log.Add(to => to.AppendEntry(group, entry.Index, entry.Term, entry.Kind, entry.Payload.Span));
        }

        var term = old?.Term > baseTerm ? old.Term : baseTerm;
        var commit = old?.Commit > baseIndex ? old.Commit : baseIndex;
        log.Add(to => to.AppendHardState(group, term, old?.Vote ?? replica.Replica, commit));
    }

    private static void End(GroupId group, ReplicaId replica, NewLog log)
    {
        log.Add(to => to.StartGroup(group, replica, default, default, []));
        log.Add(to => to.EndGroup(group));
    }

    /// <summary>Frees the room of the unfinished files, because a full disk is a likely cause.</summary>
    private RepairReport BuildOrDiscard()
    {
        try
        {
            return Build();
        }
        catch (Exception error) when (error is not SyncFailedException && !_paths.IsCommitted)
        {
            _paths.Discard();
            throw;
        }
    }

    private RepairReport Build()
    {
        using var disk = new DiskSurvey(files, options);
        var damaged = disk.Replicas.FindAll(static replica => !replica.IsIntact);
        var toRepair = damaged.FindAll(replica => HasNoOtherCopy(replica, disk));
        List<GroupId> leftToPeers = [.. damaged.Except(toRepair).Select(static replica => replica.Group)];
        if (toRepair.Count == 0 && !disk.HasDamagedRoot)
        {
            var text = leftToPeers.Count == 0 ? "Nothing needs a repair.\n" : RepairText.OfPeers(leftToPeers);
            return new RepairReport { LeftToPeers = leftToPeers, Text = text };
        }

        _paths.Begin();
        var repair = new GroupRepair(files, options, _paths, disk);
        var results = new List<SalvageResult>();
        var points = new Dictionary<GroupId, AppliedPoint>();
        foreach (var replica in toRepair.OrderBy(static replica => replica.Group.IsSystem))
        {
            results.Add(new SalvageResult(replica.Group));
            points[replica.Group] = repair.Run(replica, results[^1]);
        }

        var epoch = WriteLog(disk, points);
        _paths.Commit(disk.Identity with { LogEpoch = epoch }, TextOf(int.MaxValue));
        return new RepairReport
        {
            Groups = results,
            LeftToPeers = leftToPeers,
            File = _paths.Report,
            Text = TextOf(NamesShownMax),
        };

        string TextOf(int namesMax) => new RepairText(namesMax).Of(results, _paths) + RepairText.OfPeers(leftToPeers);
    }

    private bool HasNoOtherCopy(FoundReplica replica, DiskSurvey disk)
    {
        // A log that is not intact may have lost the entries that added other voters.
        var mayHavePeers = options.MayHavePeers || disk.Replicas.Exists(static other => other.HasOtherVoters);
        var isShared = replica.HasOtherVoters || (mayHavePeers && !replica.IsLogIntact);
        if (!isShared || !options.LastCopies.Contains(replica.Group))
        {
            return !isShared;
        }

        // A replica that has lost its vote or an acknowledged entry must never vote beside others again.
        if (!replica.IsLogIntact && replica.Configuration?.IsOnlyVoter(replica.Replica) != true)
        {
            throw new InvalidDataException(
                $"The log of {RepairText.NameOf(replica.Group)} is damaged on this node. Repair it on a node whose log "
                + "is intact. Nothing was changed.");
        }

        return true;
    }

    /// <returns>The epoch of the new log's last segment.</returns>
    private uint WriteLog(DiskSurvey disk, Dictionary<GroupId, AppliedPoint> points)
    {
        var epoch = Math.Max(disk.Log.NewestEpoch, disk.Identity.LogEpoch) + EpochsApart;

        // The cluster detects an older copy of a disk by its batch number, so that number must not rise without need.
        // If the repair has accepted a lost end, only the clock gives a number above all lost batches.
        var batch = disk.Log.NextBatch;
        if (disk.Replicas.Exists(replica => points.ContainsKey(replica.Group) && replica.ReadableLog.LastIndex is null))
        {
            batch = Math.Max(Math.Max(batch, options.Known.Batch), options.Now.Value * BatchesPerMsMax);
        }

        var empty = NodeLog.After(NewLog.WithoutRecycling(disk.LogOptions), epoch, batch);
        empty.RaiseLevel(FeatureLevel.Floor);
        empty.RaiseLevel(disk.Log.Log!.Level);
        using var log = new NewLog(files, _paths.NewLog, empty);
        foreach (var (group, replica) in disk.Log.DeadReplicas)
        {
            End(group, replica, log);
        }

        foreach (var replica in disk.Replicas)
        {
            if (points.TryGetValue(replica.Group, out var point))
            {
                Copy(replica, point, log);
            }
            else if (replica.IsLogIntact)
            {
                Copy(replica, repaired: null, log);
            }
            else
            {
                End(replica.Group, replica.Replica, log);
            }
        }

        return log.Finish();
    }
}
