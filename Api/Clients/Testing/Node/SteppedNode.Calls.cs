using System.Text;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Testing.Node;

/// <content>Serves the product's grains. Each call is answered while the test's time stands still.</content>
internal sealed partial class SteppedNode : IVNodes, ISystemGroup
{
    /// <summary>So many of the largest jobs stay below the limit of uncommitted bytes.</summary>
    private const int CallsAtOnce = 16;

    int IVNodes.Count => 1;

    FeatureLevel IVNodes.Level => FeatureLevel.Newest;

    RouteTable? IVNodes.KnownRoutes => _loop.Core.Routes;

    FeatureLevel ISystemGroup.Level => FeatureLevel.Newest;

    bool IVNodes.MayBegin(string database, int count, long bytes, out int retryAfterMs)
    {
        retryAfterMs = 0;
        return true;
    }

    Task<JobAnswer> IVNodes.AskAsync(KeyedCall call) => CallAsync(VNode, call);

    Task<JobAnswer[]> IVNodes.AskAllAsync(IReadOnlyList<KeyedCall> calls) =>
        Task.FromResult(Call(calls.Count, (token, index) => _loop.Call(token, VNode, calls[index])));

    Task<JobAnswer> IVNodes.AskAsync(VNodeId vnode, GroupCall call) => CallAsync(VNode, call);

    Task<JobAnswer> ISystemGroup.AskAsync(SystemCommand command) => CallAsync(GroupId.System, new SystemCall(command));

    Task<RouteTable?> ISystemGroup.RoutesAsync() => Task.FromResult<RouteTable?>(Read(static loop => loop.Core.Routes));

    Task<long> ISystemGroup.UnfinishedAsync(RouteKey route) =>
        Task.FromResult(Read(loop => loop.Core.UnfinishedLed(route)));

    Task<DatabaseUse> ISystemGroup.UseAsync(string database) =>
        Task.FromResult(Read(loop => loop.Core.UseOf(Encoding.UTF8.GetBytes(database))));

    private Task<JobAnswer> CallAsync(GroupId group, GroupCall call) =>
        Task.FromResult(Call(1, (token, _) => _loop.Call(token, group, call))[0]);
}
