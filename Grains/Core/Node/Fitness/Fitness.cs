using TimeMachine.Core.Cluster;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Peers;

namespace TimeMachine.Core.Node;

/// <summary>Finds out whether this node delays the jobs of the groups that it leads, and exchanges the result with the
/// other nodes. Raft alone keeps any leader that reaches a majority.</summary>
/// <remarks>See docs/adr/0044-leaders-move-to-nodes-that-can-send.md.</remarks>
internal sealed class Fitness : Duty
{
    /// <summary>A lasting fault counts for this time after its last sign.</summary>
    public const int LingerMs = 5_000;

    /// <summary>The interval of the contact lists while a disk is suspected. Jobs may be waiting for the comparison.
    /// </summary>
    private const int HurriedMs = 100;

    private readonly NodeContext _node;
    private readonly ByteWriter _writer = new();
    private readonly List<NodeId> _peers = [];
    private readonly Symptom _cut;
    private readonly Symptom _stalled;
    private readonly Symptom _unconfirmed;
    private List<NodeId> _cutFrom = [];
    private MonoMs _lastRound;
    private MonoMs _nextRound;

    public Fitness(NodeContext node)
    {
        _node = node;
        var lastingMs = node.Peers.ListAgeMsMax;
        DataDisk = new DataDiskWatch(node.Replicas);
        Disks = new SlowDisks(node, DataDisk, _peers);
        _cut = new Symptom(lastingMs, gapMs: 0, LingerMs);
        _stalled = new Symptom(2 * lastingMs, gapMs: 2 * IntervalMs, LingerMs);
        _unconfirmed = new Symptom(lastingMs, gapMs: 0, lingerMs: 0);
    }

    public DataDiskWatch DataDisk { get; }

    public SlowDisks Disks { get; }

    /// <summary>The running nodes to which this node has no working link.</summary>
    public IReadOnlyList<NodeId> CutFrom => _cut.IsLasting ? _cutFrom : [];

    /// <summary>The disks that have been slow or stalled for some seconds.</summary>
    public DiskKinds SlowDisks => Disks.Reported | (_stalled.IsLasting ? DiskKinds.Data : DiskKinds.None);

    public bool IsDiskSlow => SlowDisks != DiskKinds.None;

    /// <summary>Whether any fit node would deliver this node's jobs sooner.</summary>
    public bool IsImpaired => _cut.IsLasting || _stalled.IsLasting || _unconfirmed.IsLasting;

    public override bool MayRest => !DataDisk.HasOpenReads && !IsDiskSlow;

    private int IntervalMs => _node.Options.Engine.Raft.ElectionMinMs;

    /// <summary>Whether this node's clock and disks are healthy enough to lead. Heartbeats need no disk, so without
    /// this check a leader with a hanging disk would keep leading but complete no write.</summary>
    /// <remarks>A stalled data disk usually leads to handovers. But if it stops the system group's leader, no node has
    /// confirmed routes, and so none takes leaders.</remarks>
    public bool MayLead(MonoMs now) =>
        _node.Clock.Due.MayLead(now)
        && !Disks.HangsAlone(now)
        && !(DataDisk.StopsSystemGroup(now) && !_node.Gate.IsConfirmed(now));

    /// <summary>Whether this node would keep a group that it gets. If all nodes are impaired, each does.</summary>
    public bool KeepsLeaders(MonoMs now) =>
        IsAvailable(now)
        && !Disks.IsOutpaced
        && !(IsImpaired && _peers.Exists(peer => _node.Peers.TakesLeaders(peer, now)));

    /// <remarks>The duty has no timer. It uses the turns of the heartbeats, so an idle node wakes no more often.
    /// </remarks>
    public override void Advance(MonoMs now, NodeOutput output)
    {
        DataDisk.Advance(now);
        _node.Engine.Shares.Hanging = DataDisk.Hanging;
        _stalled.Observe(DataDisk.IsStalled(now), now);
        Disks.Advance(now);
        var isHurried = Disks.AreSuspected && now - _lastRound >= HurriedMs;
        if (now >= _nextRound || isHurried)
        {
            _lastRound = now;
            _nextRound = Cadence.Next(now, _node.Clock.Due.Own(now), IntervalMs);
            RunRound(now, output);
        }
    }

    public override ErrorCode? Receive(in NodeMessage message, MonoMs now, NodeOutput output)
    {
        if (message.Kind != NodeMessageKind.Contacts)
        {
            return null;
        }

        if (ContactList.Decode(message.Body.Span) is not { } list || message.From == _node.Self)
        {
            return ErrorCode.MalformedFormat;
        }

        _node.Peers.OnContactList(message.From, list, now);
        if (list.Disks is { } waits)
        {
            Disks.OnPeerWaits(waits, now);
        }

        return ErrorCode.None;
    }

    private void RunRound(MonoMs now, NodeOutput output)
    {
        _node.Messenger.FindPeers(_peers);
        _cutFrom = _peers.FindAll(peer => _node.Peers.IsCutFrom(peer, now));
        _cut.Observe(_cutFrom.Count > 0, now);
        _unconfirmed.Observe(!_node.Gate.IsConfirmed(now), now);

        var heard = _peers.FindAll(peer => _node.Peers.IsHeard(peer, now));
        var takesLeaders = TakesLeaders(now);
        var waits = Disks.WaitsOf(now);
        foreach (var peer in _peers)
        {
            var session = _node.Gate.Session ^ _node.Peers.LossCountOf(peer);
            _writer.Clear();
            new ContactList(session, takesLeaders, heard) { Disks = waits }.Write(_writer);
            _node.Messenger.Post(peer, NodeMessageKind.Contacts, _writer.WrittenMemory, output);
        }
    }

    /// <summary>A suspicion is enough to refuse leaders. Otherwise two nodes with the same fault would exchange theirs.
    /// </summary>
    private bool TakesLeaders(MonoMs now)
    {
        var isSuspected = _cut.IsSuspected || _stalled.IsSuspected || _unconfirmed.IsSuspected;
        return !isSuspected && !Disks.IsOutpaced && !Disks.AreVerySlow(now) && IsAvailable(now);
    }

    private bool IsAvailable(MonoMs now) =>
        !_node.IsLeaving && MayLead(now) && !_node.Engine.IsStorageFullOn(_node.Self);
}
