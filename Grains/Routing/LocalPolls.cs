using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Routing;

/// <summary>Passes polls and watches to the node's host, which exists only while the node is open.</summary>
internal sealed class LocalPolls(LocalNode local, LocalRouter router) : IPolls, IWatches
{
    /// <summary>The node's thread ends each watch. This limit holds if that thread hangs.</summary>
    private static readonly TimeSpan OverdueMax = TimeSpan.FromSeconds(30);

    public bool IsPullRoute(RouteKey key) => local.Host is { } host && host.Routes.TryGet(key, out var route)
        && route.IsPull;

    public async Task<PollResult> PullAsync(PollRequest poll, CancellationToken cancellation)
    {
        if (local.Host is not { } host)
        {
            return new PollResult(new JobAnswer(ErrorCode.Unavailable));
        }

        var result = await host.Polls.PullAsync(poll, cancellation).ConfigureAwait(false);
        if (result.Answer.Body is PulledJobs pulled)
        {
            router.Current?.OnPulled(pulled);
        }

        return result;
    }

    public Task<JobAnswer> WatchAsync(WatchRequest watch, CancellationToken cancellation) =>
        local.Host?.Polls.WatchAsync(watch, cancellation)
            .WaitAsync(TimeSpan.FromMilliseconds(watch.WaitMs) + OverdueMax, CancellationToken.None)
        ?? Task.FromResult(new JobAnswer(ErrorCode.Unavailable));
}
