using TimeMachine.Core.Log;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Engine;

/// <summary>A message batch that may be sent now. <paramref name="Bytes"/> is valid until the next turn.</summary>
public readonly record struct PeerBatch(NodeId Peer, PeerChannel Channel, ReadOnlyMemory<byte> Bytes);

/// <summary>An inclusive range of one replica's entries to apply in order. The host may delay them, and the replica may
/// end in the meantime.</summary>
public readonly record struct ApplyRange(GroupId Group, ReplicaId Replica, LogIndex First, LogIndex Last);

/// <summary>A read that may be served once its index is applied, or that failed because leadership was lost.</summary>
public readonly record struct GroupRead(GroupId Group, ulong Token, LogIndex ReadIndex, bool IsConfirmed);

/// <summary>A group's role, term or leader changed in this turn.</summary>
public readonly record struct RoleChange(GroupId Group, RaftRole Role, Term Term, ReplicaId Leader);

/// <summary>A request to read entries from disk for a lagging peer; completed by OnEntriesRead.</summary>
public sealed record EntryReadRequest(
    GroupId Group, ReplicaId Peer, LogIndex First, IReadOnlyList<LogLocation> Locations);

/// <summary>A request to read a snapshot part; completed by OnChunkRead. Offset 0 opens the snapshot.</summary>
public readonly record struct ChunkRead(GroupId Group, ReplicaId Peer, ulong SnapshotId, long Offset, int BytesMax);

/// <summary>A received snapshot part; completed by OnChunkStaged or, if it is the last, OnSnapshotInstalled.</summary>
public readonly record struct ChunkArrival(
    GroupId Group,
    ulong SnapshotId,
    long Offset,
    ReadOnlyMemory<byte> Bytes,
    bool IsLast,
    LogIndex Index,
    Term Term,
    Configuration Configuration);

/// <summary>A leader sent a message to a replica that this node does not run. The host may create it.</summary>
public readonly record struct ReplicaWanted(GroupId Group, ReplicaId Replica, NodeId From);

/// <summary>A peer's clocks at the moment when it sent a batch.</summary>
public readonly record struct ClockReading(NodeId Node, UnixMs DueNow, UnixMs WallNow);

/// <summary>The output of one engine turn, as plain data. The lists are reused.</summary>
public sealed class EngineOutput
{
    /// <summary>Log batches to write in order, nearly always one. The host syncs once after the last batch, then calls
    /// OnSynced with that batch's number.</summary>
    public List<LogBatch> Logs { get; } = [];

    /// <summary>Log slots to allocate in full; completed by OnPrepared.</summary>
    public List<LogOperation> Prepares { get; } = [];

    /// <summary>Live records that recycling must read in order to rewrite them; completed by OnRewriteRead.</summary>
    public List<LogLocation> RewriteReads { get; } = [];

    /// <summary>Batches that may be sent now: all state that they refer to is synced or needs no sync.</summary>
    public List<PeerBatch> Batches { get; } = [];

    public List<ApplyRange> Applies { get; } = [];

    public List<GroupRead> Reads { get; } = [];

    /// <summary>Groups whose role, term or leader changed.</summary>
    public List<RoleChange> RoleChanges { get; } = [];

    public List<EntryReadRequest> EntryReads { get; } = [];

    /// <summary>Snapshot parts to read from the job store.</summary>
    public List<ChunkRead> ChunkReads { get; } = [];

    /// <summary>The ids of outgoing snapshots whose transfer has ended. The host may close them.</summary>
    public List<ulong> SnapshotsEnded { get; } = [];

    /// <summary>Snapshot parts to stage.</summary>
    public List<ChunkArrival> ChunkArrivals { get; } = [];

    /// <summary>Replicas that leaders expect on this node.</summary>
    public List<ReplicaWanted> ReplicasWanted { get; } = [];

    /// <summary>Peers' clocks, newest last.</summary>
    public List<ClockReading> ClockReadings { get; } = [];

    /// <summary>Groups whose local replica lost entries that it had acknowledged. The host must end it.</summary>
    public List<GroupId> Lost { get; } = [];

    /// <summary>Groups that had any input in this turn.</summary>
    public List<GroupId> Touched { get; } = [];

    public void Clear()
    {
        Logs.Clear();
        Prepares.Clear();
        RewriteReads.Clear();
        Batches.Clear();
        Applies.Clear();
        Reads.Clear();
        RoleChanges.Clear();
        EntryReads.Clear();
        ChunkReads.Clear();
        SnapshotsEnded.Clear();
        ChunkArrivals.Clear();
        ReplicasWanted.Clear();
        ClockReadings.Clear();
        Lost.Clear();
        Touched.Clear();
    }
}
