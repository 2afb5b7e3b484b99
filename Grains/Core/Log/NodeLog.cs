using System.Runtime.CompilerServices;

namespace TimeMachine.Core.Log;

/// <summary>The log that all groups of a node share. It decides what is written where, and what may be discarded. It
/// does no I/O: the caller writes the batches in order, syncs each once, and reports the sync.</summary>
/// <remarks>
/// Not thread-safe. In each turn, the caller appends records, calls <see cref="Seal"/>, writes, syncs, and calls
/// <see cref="OnSynced"/>. Several batches may be in flight; they are synced in order. A failed write or sync ends the
/// process. docs/formats/node-log.md describes the format and the rules of recovery.
/// </remarks>
public sealed partial class NodeLog
{
    private readonly Dictionary<int, GroupLog> _groups = [];
    private readonly List<GroupLog> _ordered = [];
    private readonly StrongBox<long> _lag = new();
    private readonly List<DeadReplica> _dead = [];
    private readonly HashSet<ulong> _deadIds = [];
    private readonly List<LogSegment> _segments = [];
    private readonly SlotTable _slots = new();
    private readonly Queue<LogBatch> _inFlight = [];
    private readonly BatchPool _pool = new();
    private LogOptions _options;
    private LogBatch _open = new();
    private LogSegment? _current;
    private LogPosition _tail;
    private LogPosition _synced;
    private uint _lastEpoch;
    private uint _oldestEpoch;
    private MonoMs _lastSealedAt;

    internal NodeLog(LogOptions options, int segmentBytes)
    {
        options.Check();
        _fullOptions = options;
        _options = options.WithSegmentBytes(segmentBytes);
    }

    /// <summary>The options at the log's present size.</summary>
    public LogOptions Options => _options;

    public long SyncedBatch { get; private set; }

    /// <summary>The last synced batch whose loss would matter. Only idle markers and roll calls follow it.</summary>
    public long NeededBatch { get; private set; }

    /// <summary>The epoch of the last batch reported synced, or found at start; 0 if there is none.</summary>
    public uint SyncedEpoch => _synced.Epoch;

    public long SealedBatch { get; private set; }

    /// <summary>The number of segments that are still needed.</summary>
    public int SegmentCount => _segments.Count;

    /// <summary>The highest feature level that a record may need. Each batch header records it.</summary>
    public FeatureLevel Level { get; private set; }

    /// <summary>Raises the level. The next batch records it, or an idle marker if there is nothing to write. A version
    /// that cannot read this level then detects it at startup.</summary>
    public void RaiseLevel(FeatureLevel level)
    {
        if (level > Level)
        {
            Level = level;
            RequestMarker();
        }
    }

    /// <summary>The first index that can still be read. The Raft log is compacted up to the index before it.</summary>
    /// <exception cref="InvariantViolationException">The group has no replica here.</exception>
    public LogIndex FirstKept(GroupId group) => Find(group).BaseIndex + 1;

    /// <summary>The last index that was appended, whether it is synced or not.</summary>
    /// <exception cref="InvariantViolationException">The group has no replica here.</exception>
    public LogIndex LastAppended(GroupId group) => Find(group).Entries.Last;

    /// <summary>The last hard state that was appended, whether it is synced or not; zeros if there is none.</summary>
    /// <exception cref="InvariantViolationException">The group has no replica here.</exception>
    public (Term Term, ReplicaId Vote, LogIndex Commit) HardStateAppended(GroupId group)
    {
        var log = Find(group);
        return (log.Term, log.Vote, log.Commit);
    }

    /// <summary>The size of the group's entries after its checkpoint. Recycling has to rewrite them.</summary>
    /// <exception cref="InvariantViolationException">The group has no replica here.</exception>
    public long LagBytes(GroupId group) => Find(group).LagBytes;

    /// <inheritdoc cref="GroupLog.UnappliedBytes"/>
    public long UnappliedBytes(GroupId group, LogIndex applied) => Find(group).UnappliedBytes(applied);

    /// <summary>How many bytes a checkpoint at <paramref name="index"/> would free. The cost is linear in the number of
    /// entries after that index.</summary>
    /// <exception cref="InvariantViolationException">The group has no replica here.</exception>
    public long LagBytesThrough(GroupId group, LogIndex index)
    {
        var log = Find(group);
        var bytes = log.LagBytes;
        for (var later = log.Entries.Last; later > index && later > log.Checkpoint; later -= 1)
        {
            bytes -= log.Entries[later].Length;
        }

        return bytes;
    }

    /// <summary>Whether the group has a live or damaged replica here.</summary>
    public bool Has(GroupId group) => _groups.ContainsKey(group.Value);

    /// <summary>Whether the replica id was ended here: it never votes or acknowledges again.</summary>
    public bool IsDead(ReplicaId replica) => _deadIds.Contains(replica.Value);

    /// <summary>Reports that a durable checkpoint covers the entries up to an index. An older one is ignored.</summary>
    /// <exception cref="InvariantViolationException">The group is unknown, or the index is above its last.</exception>
    public void SetCheckpoint(GroupId group, LogIndex index)
    {
        var log = Find(group);
        Invariant.Require(index <= log.Entries.Last);
        log.SetCheckpoint(index);
        if (_victim is not null && !log.IsDamaged)
        {
            // Checkpointed entries need no rewrite. A log without room for them could otherwise never finish recycling.
            _rewrites.RemoveAll(location => location.Group == group);
            CollectRewrites(log, _victim);
        }
    }

    /// <summary>Finds the location of an entry on disk.</summary>
    /// <returns>False if the entry is not kept, or is not synced yet and therefore still in memory.</returns>
    public bool TryLocate(GroupId group, LogIndex index, out LogLocation location)
    {
        location = default;
        if (!_groups.TryGetValue(group.Value, out var log) || log.IsDamaged || !log.Entries.Contains(index))
        {
            return false;
        }

        var spot = log.Entries[index];
        if (spot.Epoch == 0 || new LogPosition(spot.Epoch, spot.Offset) >= _synced)
        {
            return false;
        }

        location = new LogLocation(group, index, spot.Epoch, SlotOf(spot.Epoch), spot.Offset, spot.Length);
        return true;
    }

    private GroupLog Find(GroupId group)
    {
        var isKnown = _groups.TryGetValue(group.Value, out var log);
        Invariant.Require(isKnown);
        return log!;
    }

    private int SlotOf(uint epoch)
    {
        foreach (var segment in _segments)
        {
            if (segment.Epoch == epoch)
            {
                return segment.Slot;
            }
        }

        Invariant.Fail("an entry's segment is in use");
        return -1;
    }

    private void Add(GroupLog log)
    {
        _groups.Add(log.Group.Value, log);
        _hasSeenDamage |= log.IsDamaged;
        log.CountIn(_lag);
        var at = _ordered.FindIndex(other => other.Group > log.Group);
        _ordered.Insert(at < 0 ? _ordered.Count : at, log);
    }
}
