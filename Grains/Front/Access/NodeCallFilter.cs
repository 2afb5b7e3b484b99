using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Front;

/// <summary>Marks the calls of this node for <see cref="ClientFilter"/> and <see cref="ClientAudit"/>.</summary>
internal sealed class NodeCallFilter(NodeServiceOptions options) : IOutgoingGrainCallFilter
{
    public Task Invoke(IOutgoingGrainCallContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        if (ClientAccess.IsClient(context.TargetId))
        {
            ClientAccess.RemoveMark();
        }
        else
        {
            ClientAccess.SetMark(options);
        }

        return context.Invoke();
    }
}
