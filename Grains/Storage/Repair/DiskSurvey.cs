using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;

namespace TimeMachine.Storage.Repair;

/// <summary>Finds the replicas on a node's disk, and which of them are damaged.</summary>
/// <remarks>It opens each store as a starting node does, which may rebuild an index or remove unfinished files.
/// </remarks>
internal sealed class DiskSurvey : IDisposable
{
    private const int ScrubBytes = 16 << 20;
    private readonly ReadableLog _log;
    private readonly RowDisk _stores;

    /// <exception cref="InvalidDataException">The directories have no node, or have another format.</exception>
    public DiskSurvey(IFileSystem files, RepairOptions options)
    {
        _stores = new RowDisk(files, options.StoreDirectory, options.JobStore);
        _log = new ReadableLog(files, options.LogDirectory);
        try
        {
            var stored = ReadIdentity(files, options.DataDirectory);
            Identity = stored ?? new NodeIdentity(FindTag(options), IsFormed: true);
            LogOptions = options.Log with { LogId = Identity.Tag };
            Log = RecoverLog(options);
            Replicas = FindReplicas(options);
            HasDamagedRoot = stored is null || _log.DiffersFromDisk;
        }
        catch (Exception)
        {
            Dispose();
            throw;
        }
    }

    public NodeIdentity Identity { get; }

    public LogOptions LogOptions { get; }

    public LogRecoveryResult Log { get; }

    /// <summary>The replicas, by group. Their entries are valid until <see cref="Dispose"/>.</summary>
    public List<FoundReplica> Replicas { get; }

    /// <summary>Whether the identity or the log must be written again, even if all replicas are intact.</summary>
    public bool HasDamagedRoot { get; }

    public IReplicaStore OpenStore(FoundReplica replica) => _stores.Open(replica.Group, replica.Replica);

    public void Dispose() => _log.Dispose();

    private static NodeIdentity? ReadIdentity(IFileSystem files, string directory)
    {
        try
        {
            return IdentityFile.Read(files, directory, out _);
        }
        catch (IOException)
        {
            // The tag is also in the log and in the names of the stores.
            return null;
        }
    }

    private static bool IsDamage(Exception error) => error is RowsDamagedException or IOException;

    private static uint TagOf(ReplicaId replica) => (uint)(replica.Value >> 32);

    /// <summary>The log's id counts only if it belongs to these stores.</summary>
    private uint FindTag(RepairOptions options)
    {
        var ofStores = _stores.List().Select(static store => TagOf(store.Replica)).ToList();
        if (_log.FindId() is { } ofLog && (ofStores.Count == 0 || ofStores.Contains(ofLog)))
        {
            return ofLog;
        }

        return ofStores.Count > 0
            ? ofStores.CountBy(static tag => tag).MaxBy(static count => count.Value).Key
            : throw new InvalidDataException($"'{options.DataDirectory}' has no data of a node.");
    }

    private LogRecoveryResult RecoverLog(RepairOptions options)
    {
        _log.CorrectFlippedBits(LogOptions);
        var log = LogRecovery.Recover(LogOptions, _log.Images, default, StoredCheckpoints.Of(ReadPoint));
        var problem = log switch
        {
            { Status: LogRecoveryStatus.SegmentBytesMismatch } => "was written with another Log:SegmentMib",
            _ when log.Log is null || log.Log.Level > FeatureLevel.Newest => "is from a newer version than this tm",
            { ForeignCount: > 0, NewestEpoch: 0 } => "belongs to another node",
            _ => null,
        };
        return problem is null
            ? log
            : throw new InvalidDataException($"The log in '{options.LogDirectory}' {problem}. Nothing was changed.");
    }

    private List<FoundReplica> FindReplicas(RepairOptions options)
    {
        var known = options.Known;
        var isEndLost = Log.NewestEpoch < Math.Max(1, Identity.LogEpoch) || _log.MayHideEnd(Log, Log.Log!.Options)
            || (known.Tag == Identity.Tag && Log.NextBatch <= known.Batch);
        var found = Log.Groups
            .Where(static group => group.Replica != ReplicaId.None)
            .Select(group => Examine(new FoundReplica(group.Group, group.Replica) { Log = group }))
            .ToList();
        isEndLost |= found.Exists(static replica =>
            replica.Point is { } point && point.AppliedBy == replica.Replica && point.Index > replica.Log!.LastIndex);
        if (isEndLost || Log.IsFramingLost || found.Count < Log.Groups.Count)
        {
            found.AddRange(FindWithoutLog(found));
            found.AddRange(FindWithoutTrace(found, options.VNodeCount));
        }

        return [.. found.Select(one => one with { IsEndLost = isEndLost }).OrderBy(static one => one.Group.Value)];
    }

    private List<FoundReplica> FindWithoutLog(List<FoundReplica> inLog) =>
    [
        .. _stores.List()
            .Where(store => Identity.Owns(store.Replica) && !Log.DeadReplicas.Contains(store))
            .Where(store => !inLog.Exists(known => known.Group == store.Group))
            .GroupBy(static store => store.Group, static store => store.Replica)
            .Select(replicas => Examine(new FoundReplica(replicas.Key, replicas.Max()))),
    ];

    /// <summary>A group that has lost both its log and its store begins again, with the id of its first replica.
    /// </summary>
    private List<FoundReplica> FindWithoutTrace(List<FoundReplica> found, int vnodeCount) =>
    [
        .. Enumerable.Range(0, vnodeCount == 0 ? 0 : vnodeCount + 1)
            .Select(number => new FoundReplica(new GroupId(number), Identity.Replica((uint)number + 1)))
            .Where(lost => !found.Exists(known => known.Group == lost.Group))
            .Where(lost => !Log.DeadReplicas.Contains((lost.Group, lost.Replica))),
    ];

    private FoundReplica Examine(FoundReplica replica)
    {
        replica = replica with { Point = ReadPoint(replica.Group, replica.Replica) };
        return replica with
        {
            IsStoreIntact = replica.Log is { } log && IsStoreIntact(log),
            Configuration = replica.ConfigurationAt(new LogIndex(long.MaxValue)),
        };
    }

    private AppliedPoint? ReadPoint(GroupId group, ReplicaId replica)
    {
        try
        {
            using var store = _stores.List().Contains((group, replica)) ? _stores.Open(group, replica) : null;
            return store is not null && AppliedPoint.TryRead(store.Rows, out var point) ? point : null;
        }
        catch (Exception error) when (IsDamage(error))
        {
            return null;
        }
    }

    /// <summary>A failed read counts as damage. The repair reads the page again, and loses nothing if it then can.
    /// </summary>
    private bool IsStoreIntact(RecoveredGroup log)
    {
        if (!_stores.List().Contains((log.Group, log.Replica)))
        {
            return false;
        }

        try
        {
            using var store = _stores.Open(log.Group, log.Replica);
            for (ScrubPlace? place = default(ScrubPlace); place is not null;)
            {
                place = store.Files!.Scrub(place.Value, ScrubBytes).Next;
            }

            var rows = AppliedPoint.IsIn(store.Rows) ? store.Rows : null;
            return ReplicaRecovery.Judge(log, rows, new PayloadArena(), keptBytesMax: 0).Verdict == ReplicaVerdict.Open;
        }
        catch (Exception error) when (IsDamage(error))
        {
            return false;
        }
    }
}
