using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Routing;

/// <summary>Passes polls to the node's host, which exists only while the node is open.</summary>
internal sealed class LocalPolls(LocalNode local) : IPolls
{
    public bool IsPullRoute(RouteKey key) => local.Host is { } host && host.Routes.TryGet(key, out var route)
        && route.IsPull;

    public Task<JobAnswer> PullAsync(PollRequest poll, CancellationToken cancellation) =>
        local.Host?.PullAsync(poll, cancellation) ?? Task.FromResult(new JobAnswer(ErrorCode.Unavailable));
}
