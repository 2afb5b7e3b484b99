namespace TimeMachine.Core.Node;

/// <summary>Keeps the newest <see cref="ContactList"/> of each other node. Together they distinguish a broken link from
/// a node that is down: a third node still receives that node's messages.</summary>
/// <param name="self">This node.</param>
/// <param name="silenceMs">The age at which a list no longer counts.</param>
internal sealed class Contacts(NodeId self, int silenceMs)
{
    private readonly Dictionary<NodeId, Contact> _contacts = [];
    private readonly Dictionary<NodeId, ulong> _lossCounts = [];

    public void Take(NodeId from, ContactList list, MonoMs now)
    {
        var last = Find(from, now);
        var isSteady = last?.List.Session == list.Session && list.Heard.Contains(self);
        _contacts[from] = new Contact(list, now, isSteady ? last!.SteadySince : now);
    }

    /// <summary>Notes that jobs from a node may be lost. Later lists to that node carry a new session, so it detects
    /// even a brief failure of the link.</summary>
    public void NoteLoss(NodeId node) => _lossCounts[node] = LossCountOf(node) + 1;

    public ulong LossCountOf(NodeId node) => _lossCounts.GetValueOrDefault(node);

    public bool IsHeard(NodeId node, MonoMs now) => Find(node, now) is not null;

    /// <summary>Returns whether a node has sent lists, but no longer does.</summary>
    public bool HasFallenSilent(NodeId node, MonoMs now) => _contacts.ContainsKey(node) && !IsHeard(node, now);

    public bool TakesLeaders(NodeId node, MonoMs now) => Find(node, now) is { List.TakesLeaders: true };

    /// <summary>Returns whether one process of a node has been in contact, in both directions, since a time.</summary>
    public bool IsSteadySince(NodeId node, MonoMs since, MonoMs now) =>
        node == self || Find(node, now)?.SteadySince <= since;

    /// <summary>Returns whether a node runs, but messages to it or from it are lost.</summary>
    /// <remarks>It is also true for a moment when a node starts or ends, because the lists lag.</remarks>
    public bool IsCutFrom(NodeId node, MonoMs now)
    {
        if (Find(node, now) is { } contact)
        {
            return !contact.List.Heard.Contains(self);
        }

        foreach (var (witness, other) in _contacts)
        {
            if (IsHeard(witness, now) && other.List.Heard.Contains(node))
            {
                return true;
            }
        }

        return false;
    }

    private Contact? Find(NodeId node, MonoMs now) =>
        _contacts.TryGetValue(node, out var contact) && now - contact.At < silenceMs ? contact : null;

    private sealed record Contact(ContactList List, MonoMs At, MonoMs SteadySince);
}
