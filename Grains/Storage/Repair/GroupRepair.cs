using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Node.Salvage;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;
using TimeMachine.Storage.Legacy;

namespace TimeMachine.Storage.Repair;

/// <summary>Builds new stores for damaged replicas, beside their old ones.</summary>
internal sealed class GroupRepair(IFileSystem files, RepairOptions options, RepairFiles paths, DiskSurvey disk)
{
    private static readonly NodeOptions Rules = Migration.WithOldRules(new NodeOptions());
    private readonly UsedRoutes _used = new();

    /// <summary>Returns the checkpoint of the new store. Repair the system group last, because it needs the routes of
    /// all vnodes.</summary>
    public AppliedPoint Run(FoundReplica replica, SalvageResult result)
    {
        var segments = new ReadableStore(files, FindOldStore(replica)).ReadSegments(out var isListed);
        segments = FindEarlierCheckpoint(replica, segments) ?? segments;
        using var scratch = OpenScratch();
        var rows = Read(segments, scratch);
        rows.IsDistrusted = rows.Gaps.Any() ? !isListed : !RowCheck.AreWhole(rows, replica.Group, Rules);
        replica = replica with { Point = AppliedPoint.TryRead(rows, out var old) ? old : null };

        using var store = Open(Path.Combine(paths.NewStores, replica.StoreName));
        var machine = Salvage(replica, rows, store, result);
        var point = PointOf(replica, machine.Applied);
        machine.WriteCheckpoint();
        point.Write(store);
        store.Flush();
        return point;
    }

    private static SalvagedRows Read(List<ReadableSegment> segments, IRowStore scratch)
    {
        var rows = new SalvagedRows(scratch);
        segments.ForEach(segment => rows.AddSegment(segment.Rows(), segment.ReadFilter()));
        return rows;
    }

    private static Term TermAt(FoundReplica replica, LogIndex index)
    {
        var entries = replica.ReadableLog.Entries.Where(entry => entry.Index <= index);
        Term[] known = [replica.Point?.Term ?? default, replica.Log?.BaseTerm ?? default];
        return entries.Select(static entry => entry.Term).Concat(known).Max();
    }

    /// <summary>The older segments of a store are an earlier checkpoint. If the log has all entries after it, the
    /// newer segments are not needed. A log that has its first entry needs no segment at all.</summary>
    /// <returns>The segments of such a checkpoint before the first damaged segment; null if there is none.</returns>
    private List<ReadableSegment>? FindEarlierCheckpoint(FoundReplica replica, List<ReadableSegment> segments)
    {
        var log = replica.ReadableLog;
        if (log.FindLastLost(applied: default) is null)
        {
            return [];
        }

        var intact = segments.TakeWhile(static segment => !segment.Rows().Contains(null)).ToList();
        if (intact.Count == segments.Count || intact is not [.., var newest]
            || log.FindLastLost(newest.ReadCheckpoint()) is not null)
        {
            return null;
        }

        using var scratch = OpenScratch();
        return RowCheck.AreWhole(Read(intact, scratch), replica.Group, Rules) ? intact : null;
    }

    private IStateMachine Salvage(FoundReplica replica, SalvagedRows rows, IRowStore store, SalvageResult result)
    {
        if (replica.Group.IsSystem)
        {
            return new SystemSalvage(rows, replica.ReadableLog, Rules.System, options.Now).Run(store, FindUsed, result);
        }

        var vnode = new VNodeSalvage(rows, replica.ReadableLog, Rules.Jobs, options.Now).Run(store, result);
        _used.Add(vnode);
        return vnode;
    }

    /// <summary>The entries change only the rows in memory, so the intact stores stay as they are.</summary>
    private UsedRoutes FindUsed()
    {
        foreach (var replica in disk.Replicas.Where(static replica => replica.IsIntact && !replica.Group.IsSystem))
        {
            using var store = disk.OpenStore(replica);
            var vnode = JobStateMachine.Load(store.Rows, Rules.Jobs);
            replica.ReadableLog.Replay(vnode);
            _used.Add(vnode);
        }

        return _used;
    }

    private AppliedPoint PointOf(FoundReplica replica, LogIndex applied)
    {
        var term = new Term(Math.Max(1, TermAt(replica, applied).Value));
        var configuration = replica.ConfigurationAt(applied)
            ?? new Configuration([new Member(replica.Replica, FindNode(), MemberKind.Voter)]);
        return new AppliedPoint(applied, term, configuration, replica.Replica);
    }

    /// <summary>Returns this node's id as another group has it. A node that is alone has the id 1.</summary>
    private NodeId FindNode()
    {
        foreach (var other in disk.Replicas)
        {
            if (other.Configuration is { } configuration && configuration.TryGet(other.Replica, out var member))
            {
                return member.Node;
            }
        }

        return new NodeId(1);
    }

    /// <summary>A replica that waits for new rows from its leader has moved its own aside.</summary>
    private string FindOldStore(FoundReplica replica)
    {
        var store = Path.Combine(options.StoreDirectory, replica.StoreName);
        var hasFiles = files.Directories(store).Any(generation => files.Files(generation).Count > 0);
        return !hasFiles && files.DirectoryExists(store + RepairFiles.AsideSuffix)
            ? store + RepairFiles.AsideSuffix
            : store;
    }

    private SpillingStore OpenScratch()
    {
        files.DeleteDirectory(paths.Scratch);
        return Open(paths.Scratch);
    }

    private SpillingStore Open(string directory) =>
        new(ReplicaStore.Open(files, directory, options.JobStore), options.JobStore.SnapshotMib * 1_048_576L);
}
