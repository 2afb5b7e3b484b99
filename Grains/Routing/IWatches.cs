using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Routing;

/// <summary>Lets the watches of workers wait on this node. Thread-safe. The test server has its own implementation.
/// </summary>
internal interface IWatches
{
    /// <inheritdoc cref="IPolls.IsPullRoute"/>
    public bool IsPullRoute(RouteKey key);

    /// <inheritdoc cref="HostPolls.WatchAsync"/>
    public Task<JobAnswer> WatchAsync(WatchRequest watch, CancellationToken cancellation);
}
