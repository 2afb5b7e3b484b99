using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;
using TimeMachine.Storage.RaftLog;

namespace TimeMachine.Storage.Legacy;

/// <summary>Converts a node's directories from format 1, before the node opens them. It needs no other node.</summary>
/// <remarks>
/// The new log and job stores are built beside the old ones, and read back. Writing the identity in today's version
/// then commits the migration. Until then, the old files are only read, and the old program can still use them.
/// See docs/adr/0036-format-1-is-converted-replica-by-replica.md.
/// </remarks>
public sealed class Migration(IFileSystem files, MigrationOptions options)
{
    private readonly MigrationFiles _paths = new(files, options.DataDirectory, options.LogDirectory);

    /// <summary>Whether the directories are in format 1, or a migration was interrupted.</summary>
    public bool IsNeeded => _paths.Exist || ReadOldIdentity() is not null;

    /// <summary>Adds the rules for the entries that a migration has kept. Every node needs them, because a leader may
    /// send such entries to a new replica.</summary>
    public static NodeOptions WithOldRules(NodeOptions node)
    {
        ArgumentNullException.ThrowIfNull(node);
        return node with
        {
            Jobs = node.Jobs with { ApplyOldEntry = OldJobRules.Apply },
            System = node.System with { ApplyOldEntry = OldSystemRules.Apply },
        };
    }

    /// <summary>Runs the migration, or finishes an interrupted one. The caller must hold the directories' locks.
    /// </summary>
    /// <param name="report">Receives the progress at least every 10,000 rows. It may throw to stop the work.</param>
    /// <exception cref="InvalidDataException">The old files are damaged or incomplete, and stay unchanged.</exception>
    /// <exception cref="DiskFullException">The disk has no room for both versions of the files.</exception>
    public void Run(Action<MigrationProgress> report)
    {
        try
        {
            if (ReadOldIdentity() is { } identity)
            {
                IdentityFile.Write(files, options.DataDirectory, BuildOrDiscard(identity, report));
            }
            else if (IdentityFile.Read(files, options.DataDirectory, out _) is null)
            {
                throw new InvalidDataException("the file 'identity' is missing or damaged");
            }

            _paths.Switch();
        }
        catch (InvalidDataException error)
        {
            throw new InvalidDataException(
                $"'{options.DataDirectory}' cannot be converted from format 1: {error.Message}. No old file was "
                + "changed. docs/upgrade.md says what to do.",
                error);
        }
    }

    /// <summary>Only format 1 has an identity of version 1.</summary>
    private NodeIdentity? ReadOldIdentity() =>
        IdentityFile.Read(files, options.DataDirectory, out _) is { } identity
            && OldTreeFiles.ReadAll(files, Path.Combine(options.DataDirectory, "identity"))
                is [_, _, _, _, OldFields.Version, ..]
            ? identity
            : null;

    /// <summary>Frees the room of the unfinished files if another try would not help.</summary>
    private NodeIdentity BuildOrDiscard(NodeIdentity identity, Action<MigrationProgress> report)
    {
        try
        {
            return Build(identity, report);
        }
        catch (Exception error) when (_paths.Exist && error is DiskFullException or InvalidDataException)
        {
            _paths.Discard();
            throw;
        }
    }

    private NodeIdentity Build(NodeIdentity identity, Action<MigrationProgress> report)
    {
        var logOptions = options.Log with { LogId = identity.Tag };
        using var oldImages = ReadLog(options.LogDirectory);
        var old = LogRecovery.Recover(logOptions, oldImages.All, default);
        CheckWhole(old, identity);
        _paths.Begin();
        var (replicas, epoch) = Convert(old, logOptions, report);
        using var newImages = ReadLog(_paths.NewLog);
        var groups = LogRecovery.Recover(logOptions, newImages.All, default).Groups.ToDictionary(group => group.Group);
        replicas.ForEach(replica => In(replica, () => replica.Verify(groups.GetValueOrDefault(replica.Group.Group))));
        return identity with { LogEpoch = epoch };
    }

    private (List<OldReplica> Replicas, uint Epoch) Convert(
        LogRecoveryResult old, LogOptions logOptions, Action<MigrationProgress> report)
    {
        using var log = new NewLog(files, _paths.NewLog, logOptions, FeatureLevel.Floor);
        foreach (var (group, replica) in old.DeadReplicas)
        {
            log.Add(to => to.StartGroup(group, replica, default, default, []));
            log.Add(to => to.EndGroup(group));
        }

        var (rows, system) = (new RowDisk(files, _paths.NewStore, options.JobStore), new OldSystemEntry(options.Seal));
        var freshBytesMax = options.JobStore.SnapshotMib * 1_048_576L;
        var replicas = old.Groups.Select(group => new OldReplica(group, rows, system, freshBytesMax)).ToList();
        var progress = new MigrationProgress(0, replicas.Count, 0);
        foreach (var replica in replicas)
        {
            In(replica, () =>
            {
                replica.ConvertRows(
                    OldTree.Read(files, OldDirectoryOf(replica.Group.Group, replica.Group.Replica)),
                    count => report(progress = progress with { RowCount = progress.RowCount + count }));
                replica.ConvertLog(log);
            });
            report(progress = progress with { ReplicasDone = progress.ReplicasDone + 1 });
        }

        return (replicas, log.Finish());
    }

    /// <summary>Checks that the log is the complete one of this disk. A migration repairs nothing.</summary>
    private void CheckWhole(LogRecoveryResult old, NodeIdentity identity)
    {
        var known = old.Groups.Select(group => (group.Group, group.Replica)).Concat(old.DeadReplicas).ToHashSet();
        var problem = old switch
        {
            { Status: LogRecoveryStatus.SegmentBytesMismatch } => "was written with another Log:SegmentMib",
            { Log: null } => "is in an unknown format",
            _ when old.NewestEpoch < identity.LogEpoch => "is missing, or belongs to another node",
            _ when old.IsFramingLost || old.Groups.Any(group => group.Status != GroupCondition.Ok) => "is damaged",
            _ when new RowDisk(files, _paths.OldStore, options.JobStore).List().Any(found =>
                !known.Contains(found) && OldTree.Read(files, OldDirectoryOf(found.Group, found.Replica)).Any()) =>
                "does not know all job stores, so it may be an older copy",
            _ => null,
        };
        if (problem is not null)
        {
            throw new InvalidDataException($"the log in '{options.LogDirectory}' {problem}");
        }
    }

    private SegmentImages ReadLog(string directory)
    {
        using var log = LogDirectory.Open(files, directory, options.Log.SegmentBytes);
        return log.ReadImages();
    }

    private string OldDirectoryOf(GroupId group, ReplicaId replica) =>
        Path.Combine(_paths.OldStore, $"{group.Value}-{replica.Value:x16}");

    /// <summary>Names the replica in the error if its files are damaged.</summary>
    private void In(OldReplica replica, Action step)
    {
        try
        {
            step();
        }
        catch (Exception error) when (TreeErrors.CauseOf(error) is InvalidDataException or RowsDamagedException)
        {
            var directory = OldDirectoryOf(replica.Group.Group, replica.Group.Replica);
            throw new InvalidDataException($"in the replica '{directory}', {TreeErrors.CauseOf(error).Message}", error);
        }
    }
}
