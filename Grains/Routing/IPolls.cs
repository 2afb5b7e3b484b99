using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Routing;

/// <summary>Lets the polls of workers wait on this node. Thread-safe. The test server has its own implementation.
/// </summary>
internal interface IPolls
{
    /// <summary>Whether the node knows a route as a pull route.</summary>
    public bool IsPullRoute(RouteKey key);

    /// <inheritdoc cref="HostPolls.PullAsync"/>
    public Task<PollResult> PullAsync(PollRequest poll, CancellationToken cancellation);
}
