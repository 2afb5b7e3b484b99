namespace TimeMachine.Core.Routing;

/// <summary>A router's guess of each vnode's leader. It may be stale; the node that gets a request corrects it. While
/// no leader is known, the replicas in <paramref name="map"/> are tried.</summary>
public sealed class LeaderCache(ShardMap map)
{
    private readonly NodeId[] _leaders = new NodeId[map.VNodeCount];
    private readonly int[] _turns = new int[map.VNodeCount];
    private ShardMap _map = map;
    private ShardMap _mapBefore = map;
    private NodeId[] _nodes = NodesOf([], map);

    /// <summary>The number of vnodes. It never changes.</summary>
    public int VNodeCount => _map.VNodeCount;

    public bool IsKnown(VNodeId vnode) => _leaders[vnode.Value] != NodeId.None;

    /// <summary>Adopts a newer map with the same vnode count. The previous map is kept: vnodes move some time after the
    /// map changes, and until then only the old replicas know their leader.</summary>
    public void OnMap(ShardMap map)
    {
        Invariant.Require(map.VNodeCount == _map.VNodeCount);
        _mapBefore = _map;
        _map = map;
        _nodes = NodesOf(_nodes, map);
    }

    /// <summary>Returns the node to try next: the cached leader, if any. Otherwise cycles through the replicas (planned
    /// leader first), those of the previous map, and all known nodes. This also finds a vnode that lags several maps
    /// behind.</summary>
    public NodeId Target(VNodeId vnode)
    {
        var known = _leaders[vnode.Value];
        if (known != NodeId.None)
        {
            return known;
        }

        var now = _map.ReplicasOf(vnode);
        var before = _mapBefore.ReplicasOf(vnode);
        var turn = (_turns[vnode.Value]++ & int.MaxValue) % (now.Length + before.Length + _nodes.Length);
        if (turn < now.Length)
        {
            return now[turn];
        }

        turn -= now.Length;
        return turn < before.Length ? before[turn] : _nodes[turn - before.Length];
    }

    /// <summary>Returns the cached leader, or else the planned leader.</summary>
    public NodeId Expected(VNodeId vnode) =>
        IsKnown(vnode) ? _leaders[vnode.Value] : _map.ReplicasOf(vnode)[0];

    private static NodeId[] NodesOf(NodeId[] known, ShardMap map)
    {
        var nodes = new SortedSet<NodeId>(known);
        for (var vnode = 0; vnode < map.VNodeCount; vnode++)
        {
            foreach (var node in map.ReplicasOf(new VNodeId(vnode)))
            {
                nodes.Add(node);
            }
        }

        return [.. nodes];
    }

    /// <summary>Caches a node that responded as the leader or was named in a leader hint.</summary>
    public void OnLeader(VNodeId vnode, NodeId node) => _leaders[vnode.Value] = node;

    /// <summary>Removes a node from the cache, because it does not lead or does not respond.</summary>
    public void OnNotLeader(VNodeId vnode, NodeId node)
    {
        if (_leaders[vnode.Value] == node)
        {
            _leaders[vnode.Value] = NodeId.None;
        }
    }
}
