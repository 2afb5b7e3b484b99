namespace TimeMachine.Core.Peers;

/// <summary>Holds what this node knows about each other node: whether it responds, has room, and takes leaders.
/// </summary>
/// <remarks>It has two inputs. Raft's batches are frequent, but pass only between nodes that share a group. A
/// <see cref="ContactList"/> comes from every node, and distinguishes a broken link from a node that is down.
/// <para>The view is a guess, so safety must not depend on it. Raft, the permits and the due clock each time their own
/// proofs. See docs/adr/0044-leaders-move-to-nodes-that-can-send.md.</para></remarks>
/// <param name="self">This node.</param>
/// <param name="listIntervalMs">The time between two contact lists of a node.</param>
public sealed class PeerView(NodeId self, int listIntervalMs)
{
    /// <summary>A peer whose batches are this far apart may have failed between them, in ms.</summary>
    private const int GapMs = 750;

    private const int MissedListsMax = 3;
    private readonly Dictionary<NodeId, Peer> _peers = [];

    /// <summary>The age at which a contact list no longer counts, in ms.</summary>
    internal int ListAgeMsMax => MissedListsMax * listIntervalMs;

    /// <summary>When a peer last sent its first batch, or one after a gap; null if none has.</summary>
    internal MonoMs? LastReturnAt { get; private set; }

    /// <summary>Returns whether a peer has recently offered to lead more groups.</summary>
    public bool TakesLeaders(NodeId node, MonoMs now) => FindContact(node, now) is { List.TakesLeaders: true };

    /// <summary>Returns the waits for a peer's disks; null if it has not reported them recently.</summary>
    internal DiskWaits? DiskWaitsOf(NodeId node, MonoMs now) => FindContact(node, now)?.List.Disks;

    internal void OnBatch(NodeId from, bool isStorageFull, MonoMs now)
    {
        var peer = FindOrAdd(from);
        if (peer.LastBatchAt is not { } last || now - last >= GapMs)
        {
            LastReturnAt = now;
        }

        peer.LastBatchAt = now;
        peer.IsStorageFull = isStorageFull;
    }

    internal void OnContactList(NodeId from, ContactList list, MonoMs now)
    {
        var last = FindContact(from, now);
        var isSteady = last?.List.Session == list.Session && list.Heard.Contains(self);
        FindOrAdd(from).Contact = new Contact(list, now, isSteady ? last!.SteadySince : now);
    }

    /// <summary>Notes that jobs from a node may be lost. Later lists to that node carry a new session, so it detects
    /// even a brief failure of the link.</summary>
    internal void NoteLoss(NodeId node) => FindOrAdd(node).LossCount++;

    internal ulong LossCountOf(NodeId node) => Find(node)?.LossCount ?? 0;

    /// <summary>Returns whether a peer's last batch reported that its disk accepts no new work.</summary>
    internal bool IsStorageFull(NodeId node) => Find(node) is { IsStorageFull: true };

    /// <summary>Returns the age of a peer's last batch, in ms; null if it has sent none.</summary>
    internal long? SilentMs(NodeId node, MonoMs now) => now - Find(node)?.LastBatchAt;

    /// <summary>Returns whether the age of any peer's last batch is within a range, in ms.</summary>
    internal bool HasSilentPeer(long silentMsMin, long silentMsMax, MonoMs now)
    {
        foreach (var peer in _peers.Values)
        {
            var silentMs = now - peer.LastBatchAt;
            if (silentMs >= silentMsMin && silentMs <= silentMsMax)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns whether a node's contact lists arrive.</summary>
    internal bool IsHeard(NodeId node, MonoMs now) => FindContact(node, now) is not null;

    /// <summary>Returns whether a node has sent lists, but no longer does.</summary>
    internal bool HasFallenSilent(NodeId node, MonoMs now) => Find(node)?.Contact is not null && !IsHeard(node, now);

    /// <summary>Returns whether one process of a node has been in contact, in both directions, since a time.</summary>
    internal bool IsSteadySince(NodeId node, MonoMs since, MonoMs now) =>
        node == self || FindContact(node, now)?.SteadySince <= since;

    /// <summary>Returns whether a node runs, but messages to it or from it are lost.</summary>
    /// <remarks>It is also true for a moment when a node starts or ends, because the lists lag.</remarks>
    internal bool IsCutFrom(NodeId node, MonoMs now)
    {
        if (FindContact(node, now) is { } contact)
        {
            return !contact.List.Heard.Contains(self);
        }

        foreach (var witness in _peers.Keys)
        {
            if (FindContact(witness, now) is { } other && other.List.Heard.Contains(node))
            {
                return true;
            }
        }

        return false;
    }

    private Peer? Find(NodeId node) => _peers.GetValueOrDefault(node);

    private Peer FindOrAdd(NodeId node)
    {
        if (!_peers.TryGetValue(node, out var peer))
        {
            peer = new Peer();
            _peers.Add(node, peer);
        }

        return peer;
    }

    private Contact? FindContact(NodeId node, MonoMs now) =>
        Find(node)?.Contact is { } contact && now - contact.At < ListAgeMsMax ? contact : null;

    private sealed record Contact(ContactList List, MonoMs At, MonoMs SteadySince);

    private sealed class Peer
    {
        public MonoMs? LastBatchAt { get; set; }

        public bool IsStorageFull { get; set; }

        public Contact? Contact { get; set; }

        public ulong LossCount { get; set; }
    }
}
