using TimeMachine.Core.Log;
using TimeMachine.Core.Peers;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Engine;

/// <summary>
/// Runs all Raft groups of a node on one log. Inputs are method calls between turns. <see cref="Advance"/> runs a turn
/// and returns the records to write with one sync, the message batches for each peer and channel, and the entries to
/// apply. Not thread-safe. It has no clock and does no I/O: the host supplies the time and acts on the output.
/// </summary>
/// <remarks>Acknowledgements and votes are deferred until the host reports that all state they refer to is synced. A
/// leader's appends are sent at once.</remarks>
public sealed partial class MultiRaft
{
    private readonly EngineOptions _options;
    private readonly NodeLog _log;
    private readonly PayloadArena _arena = new();
    private readonly ulong _session;
    private readonly QuietGroups _quiet;
    private readonly List<GroupSlot> _open = [];
    private readonly List<RaftCore> _cores = [];
    private readonly Dictionary<NodeId, PeerLink> _links = [];
    private readonly List<PeerLink> _linkOrder = [];
    private readonly List<GroupSlot> _touched = [];
    private readonly List<ReplicaWanted> _wanted = [];
    private readonly List<ClockReading> _readings = [];
    private readonly List<ChunkArrival> _arrivals = [];
    private readonly HashSet<ReplicaId> _dead;
    private readonly List<GroupId> _ending = [];
    private GroupSlot?[] _slots = new GroupSlot?[16];
    private SplitMix64 _seeds;
    private MonoMs _earliestDeadline;
    private MonoMs _nextHeartbeat;
    private MonoMs _nextCompaction;
    private int _compactedLast;

    /// <summary>Creates an engine without groups.</summary>
    /// <param name="options">Limits and timeouts.</param>
    /// <param name="self">This node.</param>
    /// <param name="log">The node's log, fresh or recovered; the engine owns it from now on.</param>
    /// <param name="deadReplicas">Replica ids of this node that must never vote or acknowledge again.</param>
    /// <param name="seed">Must differ at each start of the process. Seeds the timeouts and the session.</param>
    public MultiRaft(
        EngineOptions options, NodeId self, NodeLog log, IEnumerable<ReplicaId> deadReplicas, ulong seed)
    {
        _options = options;
        _log = log;
        _log.RaiseLevel(FeatureLevel.Floor);
        _entryRoomBytes = log.EntryRoomBytes;
        Self = self;
        Peers = new PeerView(self, options.Raft.ElectionMinMs);
        Entries = new EntryCache(options, _arena, _open);
        Shares = new GroupShares(options, log, _cores);
        _dead = [.. deadReplicas];
        _seeds = new SplitMix64(seed);
        _session = _seeds.Next() | 1;
        _quiet = new QuietGroups(options.Raft, _session, Slot, Link);
    }

    public NodeId Self { get; }

    public PeerView Peers { get; }

    /// <summary>The node's log, for reading locations and statistics.</summary>
    public NodeLog Log => _log;

    public PayloadArena Arena => _arena;

    public EntryCache Entries { get; }

    public GroupShares Shares { get; }

    /// <summary>The open groups, in the order in which they were opened.</summary>
    public IReadOnlyList<RaftCore> Groups => _cores;

    /// <summary>The number of open groups that have no timer and send no heartbeats.</summary>
    public int QuietCount => _open.Count - _quiet.Awake.Count;

    /// <summary>Whether all open vnodes are quiet. The system group often wakes to confirm permits.</summary>
    public bool AreVNodesQuiet => _quiet.Awake is [] or [{ Core.Group.IsSystem: true }];

    /// <summary>Grows when a role changes, and while a vnode stays awake, as it does if a member is missing. Occasional
    /// writes do not change it.</summary>
    public long UnrestCount { get; private set; }

    /// <summary>Returns the group's RaftCore, or null if the group is not open on this node.</summary>
    public RaftCore? Find(GroupId group) => Slot(group)?.Core;

    /// <summary>The ids of this node's replicas that must never vote or acknowledge again.</summary>
    public IReadOnlyCollection<ReplicaId> DeadReplicas => _dead;

    /// <summary>Whether a replica id is dead on this node.</summary>
    public bool IsDead(ReplicaId replica) => _dead.Contains(replica);

    /// <summary>
    /// Opens a replica that exists in this node's log. <paramref name="restart"/> is normally null. If a crash came
    /// after a snapshot became durable but before the log recorded it, pass the snapshot's configuration.
    /// </summary>
    /// <returns>False if the log has no room to record the snapshot; the replica is not opened.</returns>
    /// <exception cref="InvariantViolationException">The group is open, or the replica id is dead.</exception>
    public bool Open(in RaftStart start, Configuration? restart, MonoMs now)
    {
        Invariant.Require(Slot(start.Group) is null);
        Invariant.Require(!_dead.Contains(start.Self));
        if (restart is not null)
        {
            var group = start.Group;
            var index = start.Log.SnapshotIndex;
            var term = start.Log.SnapshotTerm;
            var encoded = restart.Encode();
            if (!TryAppend(() => _log.RestartGroup(group, index, term, encoded)))
            {
                return false;
            }
        }

        var slot = new GroupSlot(new RaftCore(_options.Raft, start, _seeds.Next(), now)) { Checkpoint = start.Applied };
        if (start.Group.Value >= _slots.Length)
        {
            Array.Resize(ref _slots, Math.Max(start.Group.Value + 1, _slots.Length * 2));
        }

        _slots[start.Group.Value] = slot;
        _open.Add(slot);
        _quiet.Add(slot);
        _cores.Add(slot.Core);
        _log.SetCheckpoint(start.Group, start.Applied);
        RaiseGeneration(start.Group, slot.Core.Term.Generation, now);
        _earliestDeadline = now;
        Touch(slot);
        return true;
    }

    /// <summary>Creates and opens a replica under an unused id, and records it in the log. For a learner that waits for
    /// its leader, <paramref name="configuration"/> is empty.</summary>
    /// <returns>False if the log has no room for this record, or for the end of the previous replica.</returns>
    public bool Create(GroupId group, ReplicaId replica, Configuration configuration, MonoMs now)
    {
        Invariant.Require(!_dead.Contains(replica));
        if (IsEnding(group))
        {
            return false;
        }

        var encoded = configuration.Encode();
        if (!TryAppend(() => _log.StartGroup(group, replica, default, default, encoded)))
        {
            return false;
        }

        var log = new RaftLog(_arena, default, default, configuration);
        return Open(new RaftStart { Group = group, Self = replica, Log = log, Arena = _arena }, restart: null, now);
    }

    /// <summary>Ends a replica permanently. Its id is dead on this node from the next sync on.</summary>
    public void Remove(GroupId group)
    {
        var replica = Require(group).Core.Self;
        Close(group);
        Retire(group, replica);
    }

    /// <summary>Closes a replica, and leaves its log as it is.</summary>
    public void Close(GroupId group)
    {
        var slot = Require(group);
        foreach (var transfer in slot.Transfers.Values)
        {
            _snapshotsEnded.Add(transfer.SnapshotId);
            _transfersTo[transfer.Node]--;
        }

        _slots[group.Value] = null;
        _open.Remove(slot);
        _quiet.Close(slot);
        _cores.Remove(slot.Core);
        _touched.Remove(slot);
        Entries.OnClosed(slot);
        _arrivals.RemoveAll(arrival => arrival.Group == group);
        _waitingReads.RemoveAll(waiting => waiting.Slot == slot);
    }

    /// <summary>Ends a replica that exists in the log but is not open, because it is damaged.</summary>
    public void Retire(GroupId group, ReplicaId replica)
    {
        _dead.Add(replica);
        _ending.Add(group);
        EndRetired();
    }

    /// <summary>Whether the group has a dead replica here whose end record still waits for room in the log.</summary>
    public bool IsEnding(GroupId group) => _ending.Contains(group);

    /// <summary>Appends the end records of retired replicas. Those that do not fit are retried each turn.</summary>
    private void EndRetired()
    {
        for (var i = _ending.Count - 1; i >= 0; i--)
        {
            var group = _ending[i];
            if (TryAppend(() => _log.EndGroup(group)))
            {
                _ending.RemoveAt(i);
            }
        }
    }

    /// <summary>Whether a node has reported that its disk is down to its reserve and accepts no new work.</summary>
    public bool IsStorageFullOn(NodeId node) => node == Self ? IsOwnStorageFull : Peers.IsStorageFull(node);

    /// <summary>Whether the host has no room for applied rows, even if the log has room. Sent to the peers.</summary>
    public bool IsHostStorageFull { get; set; }

    private bool IsOwnStorageFull => IsHostStorageFull || _log.IsAtReserve;

    private GroupSlot? Slot(GroupId group) => (uint)group.Value < (uint)_slots.Length ? _slots[group.Value] : null;

    private GroupSlot Require(GroupId group)
    {
        var slot = Slot(group);
        Invariant.Require(slot is not null);
        return slot;
    }

    private void Touch(GroupSlot slot)
    {
        _quiet.Wake(slot);
        if (!slot.IsTouched)
        {
            slot.IsTouched = true;
            _touched.Add(slot);
        }
    }

    private PeerLink Link(NodeId peer)
    {
        if (!_links.TryGetValue(peer, out var link))
        {
            link = new PeerLink(peer);
            _links.Add(peer, link);
            _linkOrder.Add(link);
        }

        return link;
    }
}
