using TimeMachine.Core.Permits;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Raises the cluster's feature level when all nodes report that they can read a higher one.</summary>
/// <param name="machine">The state of the system group.</param>
/// <param name="silentMs">Returns the time since a node's last request.</param>
internal sealed class LevelTracker(SystemStateMachine machine, Func<NodeId, MonoMs, long> silentMs)
{
    /// <summary>A node that is silent for longer may be down, and may come back as an older version.</summary>
    private const int SilentMsMax = 1_000;

    /// <summary>How long all requests of a node must come from one process. A late message from an earlier process does
    /// not show what the current one can read.</summary>
    private const int SettledMs = 2_000;
    private const int LookAgainMs = 500;
    private readonly Dictionary<NodeId, Told> _toldByNode = [];
    private MonoMs _lookAt;

    /// <summary>The caller has checked that the node is admitted.</summary>
    public void OnRequest(PermitRequest request, MonoMs now)
    {
        var isSame = _toldByNode.TryGetValue(request.Node, out var before) && before.Session == request.Session;
        var since = isSame ? before.Since : now;
        _toldByNode[request.Node] = new Told(request.Session, request.LevelMax, since);
    }

    /// <summary>Discards what the nodes reported. Called when this node gains or loses leadership.</summary>
    public void Clear()
    {
        _toldByNode.Clear();
        _lookAt = default;
    }

    public RaiseLevel? Propose(MonoMs now)
    {
        // The level must also be one that this node reads.
        if (machine.Level >= FeatureLevel.Newest || now < _lookAt)
        {
            return null;
        }

        // The first level ends the first start, and only the keeper sees whether all vnodes have their copies.
        if (machine.Level == FeatureLevel.None && machine.Options.ExpectedNodes > 1)
        {
            return null;
        }

        if (machine.Level > FeatureLevel.None && machine.Options.KeepsLevel)
        {
            return null;
        }

        // A node that is alone looks again as soon as it has reported.
        if (machine.Options.IsAlone && _toldByNode.Count == 0)
        {
            return null;
        }

        _lookAt = now + LookAgainMs;
        return Readable(now) is not { } level || level <= machine.Level ? null : new RaiseLevel
        {
            Level = level,
            NewestAdmission = machine.Nodes.NewestAdmission,
        };
    }

    /// <summary>Returns the highest level that all nodes can read; null while one is silent or new.</summary>
    private FeatureLevel? Readable(MonoMs now)
    {
        var settledMs = machine.Options.IsAlone ? 0 : SettledMs;
        FeatureLevel? lowest = null;
        foreach (var node in machine.Nodes.List())
        {
            if (node.IsRetired)
            {
                continue;
            }

            if (!_toldByNode.TryGetValue(node.Node, out var told)
                || silentMs(node.Node, now) > SilentMsMax || now - told.Since < settledMs)
            {
                return null;
            }

            lowest = lowest is { } level && level < told.LevelMax ? level : told.LevelMax;
        }

        return lowest;
    }

    private readonly record struct Told(ulong Session, FeatureLevel LevelMax, MonoMs Since);
}
