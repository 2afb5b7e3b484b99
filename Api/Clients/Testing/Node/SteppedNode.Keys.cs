using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Mapping;

namespace TimeMachine.Testing.Node;

/// <content>Shows the API keys. A single node leads all groups, so its copy is always current.</content>
internal sealed partial class SteppedNode : INode
{
    StoredKeys INode.ReadKeys() => Read(loop => new StoredKeys
    {
        Keys = [.. loop.Core.Routes.Keys.ByName.Values.Select(KeyMapper.StoredOf)],
        NowMs = _clock.Sample().Wall.Value,
    });

    bool INode.IsReady(out string reason)
    {
        var isLeading = Read(static loop => loop.Core.Trigger.TermOf(VNode) != default);
        reason = isLeading ? "" : "the vnode has no leader";
        return isLeading;
    }

    /// <summary>No other node could lead a group.</summary>
    Task INode.HandOverAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
