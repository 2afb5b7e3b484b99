using TimeMachine.Core.Encoding;
using TimeMachine.Core.Engine;

namespace TimeMachine.Core.Node;

/// <summary>Addresses and encodes the messages to other nodes outside Raft.</summary>
internal sealed class Messenger(MultiRaft engine, ReplicaSet replicas)
{
    private readonly ByteWriter _writer = new();

    /// <summary>Returns the node of a group's leader; null if it is unknown.</summary>
    public NodeId? LeaderOf(GroupId group) =>
        engine.Find(group) is { } core && core.Configuration.TryGet(core.Leader, out var leader) ? leader.Node : null;

    /// <summary>Fills a list with the other nodes of the cluster that are not retired.</summary>
    public void FindPeers(List<NodeId> peers)
    {
        peers.Clear();
        foreach (var node in replicas.SystemMachine?.Nodes.List() ?? [])
        {
            if (node.Node != engine.Self && !node.IsRetired)
            {
                peers.Add(node.Node);
            }
        }
    }

    /// <summary>Encodes a message about a group.</summary>
    public NodeEnvelope Wrap(NodeId to, NodeMessageKind kind, GroupId group, ReadOnlyMemory<byte> body)
    {
        Invariant.Require(to != engine.Self);
        var message = new NodeMessage(kind, engine.Self, group, ReplicaId.None, body) { Level = engine.Level };
        return new NodeEnvelope(to, message.Encode(_writer));
    }

    /// <summary>Sends a message that concerns no single vnode. The body is copied.</summary>
    public void Post(NodeId to, NodeMessageKind kind, ReadOnlyMemory<byte> body, NodeOutput output) =>
        output.Messages.Add(Wrap(to, kind, GroupId.System, body));
}
