using System.Linq;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Loop;

/// <summary>The snapshots that a node sends. Their parts are read in the background.</summary>
internal sealed class OutgoingSnapshots(NodeLoop loop, IBackground background, Func<GroupId, IReplicaStore> storeOf)
{
    private readonly Dictionary<ulong, Snapshot> _open = [];

    /// <summary>These stay open until their read has ended, even if their transfer ends first.</summary>
    private readonly HashSet<Snapshot> _reading = [];

    /// <summary>The transfers that wait for the rows which opening their snapshot will read.</summary>
    private readonly HashSet<ulong> _preparing = [];

    public void ReadChunk(ChunkRead read)
    {
        if (read.Offset == 0 && loop.Core.Find(read.Group) is { IsDamaged: false } replica
            && replica.ProbeCheckpoint(new RowWait(FetchPriority.Bulk)) is { } fetch)
        {
            _preparing.Add(read.SnapshotId);
            loop.Output.Fetches.Add(fetch with { Resume = (_, _) => EndPreparing(read) });
            return;
        }

        BeginRead(read);
    }

    public void End(ulong id)
    {
        _preparing.Remove(id);
        if (_open.Remove(id, out var snapshot) && !_reading.Contains(snapshot))
        {
            snapshot.Rows.Dispose();
        }
    }

    public void End(GroupId group) =>
        _open.Where(pair => pair.Value.Group == group).ToList().ForEach(pair => End(pair.Key));

    /// <summary>All background work must have ended.</summary>
    public void Close()
    {
        foreach (var snapshot in _open.Values.Union(_reading))
        {
            snapshot.Rows.Dispose();
        }
    }

    private void EndPreparing(ChunkRead read)
    {
        if (_preparing.Remove(read.SnapshotId))
        {
            BeginRead(read);
        }
        else
        {
            GiveUp(read);
        }
    }

    private void BeginRead(ChunkRead read)
    {
        if (loop.Core.Find(read.Group) is not { IsDamaged: false } replica)
        {
            GiveUp(read);
            return;
        }

        if ((_open.GetValueOrDefault(read.SnapshotId) ?? TryOpen(read, replica)) is { } snapshot)
        {
            var isFree = _reading.Add(snapshot);
            Invariant.Require(isFree);
            background.Fetch(read.Group, FetchPriority.Bulk, () => Fill(snapshot, read));
        }
    }

    private Snapshot? TryOpen(in ChunkRead read, GroupReplica replica)
    {
        if (read.Offset != 0)
        {
            // The snapshot that the transfer began with is gone.
            GiveUp(read);
            return null;
        }

        try
        {
            replica.WriteCheckpoint();
            var rows = storeOf(read.Group).Snapshot();
            _open[read.SnapshotId] = new Snapshot(read.Group, rows, new SnapshotWriter(rows), replica.Point);
        }
        catch (RowsDamagedException)
        {
            GiveUp(read);
            loop.LoseRows(read.Group);
        }
        catch (DiskFullException)
        {
            // There is no room for a snapshot: the transfer starts again later.
            GiveUp(read);
        }

        return _open.GetValueOrDefault(read.SnapshotId);
    }

    /// <summary>Runs in the background.</summary>
    private void Fill(Snapshot snapshot, ChunkRead read)
    {
        try
        {
            var bytes = new byte[read.BytesMax];
            var length = snapshot.Writer.Fill(bytes, out var isLast);
            background.Post(() => EndRead(snapshot, read, (bytes.AsMemory(0, length), isLast)));
        }
        catch (RowsDamagedException)
        {
            background.Post(() => EndRead(snapshot, read, part: null));
        }
    }

    private void EndRead(Snapshot snapshot, ChunkRead read, (ReadOnlyMemory<byte>, bool)? part)
    {
        _reading.Remove(snapshot);
        if (!_open.ContainsKey(read.SnapshotId))
        {
            snapshot.Rows.Dispose();
            GiveUp(read);
        }
        else if (part is null)
        {
            GiveUp(read);
            loop.LoseRows(read.Group);
        }
        else
        {
            var point = snapshot.Point;
            loop.Core.Engine.OnChunkRead(read, point.Index, point.Term, point.Configuration, part.Value);
        }
    }

    /// <summary>Aborts the transfer. The engine waits for a result of each read, even a failed one.</summary>
    private void GiveUp(in ChunkRead read) => loop.Core.Engine.OnChunkRead(read, default, default, null, default);

    private sealed record Snapshot(GroupId Group, IRowSnapshot Rows, SnapshotWriter Writer, AppliedPoint Point);
}
