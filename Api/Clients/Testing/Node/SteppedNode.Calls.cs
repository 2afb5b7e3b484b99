using System.Text;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Routes;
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

    FeatureLevel ISystemGroup.Level => FeatureLevel.Newest;

    bool IVNodes.MayBegin(string database, int count, long bytes, out int retryAfterMs)
    {
        retryAfterMs = 0;
        return true;
    }

    Task<JobAnswer> IVNodes.AskAsync(JobRequest request) => CallAsync(token => _loop.Call(token, VNode, request));

    Task<JobAnswer[]> IVNodes.AskAllAsync(IReadOnlyList<JobRequest> requests) =>
        Task.FromResult(Call(requests.Count, (token, index) => _loop.Call(token, VNode, requests[index])));

    Task<JobAnswer> IVNodes.ListAsync(VNodeId vnode, JobListRequest request) =>
        CallAsync(token => _loop.CallList(token, VNode, request));

    Task<JobAnswer> IVNodes.QueryAsync(VNodeId vnode, VNodeQuery query) =>
        CallAsync(token => _loop.CallQuery(token, VNode, query));

    Task<JobAnswer> ISystemGroup.AskAsync(SystemCommand command) =>
        CallAsync(token => _loop.CallSystem(token, command));

    Task<RouteTable?> ISystemGroup.RoutesAsync() => Task.FromResult<RouteTable?>(Read(static loop => loop.Core.Routes));

    Task<long> ISystemGroup.UnfinishedAsync(RouteKey route) =>
        Task.FromResult(Read(loop => loop.Core.UnfinishedLed(route)));

    Task<DatabaseUse> ISystemGroup.UseAsync(string database) =>
        Task.FromResult(Read(loop => loop.Core.UseOf(Encoding.UTF8.GetBytes(database))));

    private Task<JobAnswer> CallAsync(Action<ulong> call) => Task.FromResult(Call(1, (token, _) => call(token))[0]);
}
