using TimeMachine.Core.Cluster;
using TimeMachine.Core.Loop;

namespace TimeMachine.Grains.Hosting;

/// <content>Replicas that have left their groups, and old rows that wait for their replacement.</content>
public sealed partial class NodeHost
{
    /// <inheritdoc cref="NodeOrders.End"/>
    internal Task<bool> EndAsync(Leftover leftover) => AskLoopAsync(loop => NodeOrders.End(loop, leftover));

    /// <inheritdoc cref="NodeLoop.DeleteKept"/>
    internal void DeleteKept(GroupId group) => _machine.Post(loop => loop.DeleteKept(group));
}
