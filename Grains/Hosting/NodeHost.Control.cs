using TimeMachine.Core.Loop;

namespace TimeMachine.Grains.Hosting;

/// <content>Waits for conditions that the node checks after each turn.</content>
public sealed partial class NodeHost
{
    /// <summary>Waits until the groups of a new cluster are on the disk.</summary>
    internal Task WaitUntilFormedAsync() => AskLoopAsync(loop => loop.Identity, until: identity => identity.IsFormed);

    /// <summary>Waits until <see cref="Routes"/> has every change that was acknowledged before this call.</summary>
    /// <returns>False if the system group has not confirmed that within the time limit.</returns>
    /// <remarks>Each turn checks all open waits, so concurrent readers should share one call.</remarks>
    internal async Task<bool> ConfirmRoutesAsync(TimeSpan limit)
    {
        var isOver = StartTimeLimit(limit, CancellationToken.None);
        var after = await AskLoopAsync(RequestConfirmation).ConfigureAwait(false);
        return await AskLoopAsync(loop => IsConfirmedAfter(loop, after), until: isConfirmed => isConfirmed || isOver())
            .ConfigureAwait(false);
    }

    internal Func<bool> StartTimeLimit(TimeSpan limit, CancellationToken token)
    {
        var begun = _time.GetTimestamp();
        return () => _time.GetElapsedTime(begun) >= limit || token.IsCancellationRequested;
    }

    private static long RequestConfirmation(NodeLoop loop)
    {
        loop.Core.Gate.AskSoon();
        return loop.Core.Gate.LastRequest;
    }

    private static bool IsConfirmedAfter(NodeLoop loop, long request)
    {
        loop.Core.Gate.IsConfirmed(loop.Now);
        return loop.Core.Gate.ConfirmedRequest > request;
    }
}
