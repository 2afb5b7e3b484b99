using TimeMachine.Core.Loop;

namespace TimeMachine.Grains.Hosting;

/// <content>Changes the node's groups, and waits for conditions that the node checks after each turn.</content>
public sealed partial class NodeHost
{
    private const int HandoverRetryMs = 20;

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

    /// <summary>Hands over the node's leaderships. The time limit and the token end the wait without an error.
    /// </summary>
    /// <returns>How many groups this node still leads that another could lead, plus one if attempts are open.</returns>
    internal Task<int> HandOverAsync(TimeSpan limit, CancellationToken token)
    {
        var isOver = StartTimeLimit(limit, token);
        var retryAt = new MonoMs(long.MinValue);
        return AskLoopAsync(HandOver, until: left => left == 0 || isOver());

        int HandOver(NodeLoop loop)
        {
            if (loop.Now >= retryAt)
            {
                retryAt = loop.Now + HandoverRetryMs;
                PlannedStop.BeginHandovers(loop);
            }

            return PlannedStop.CountLeft(loop);
        }
    }

    /// <summary>Continues or ends a drain. The node's thread evaluates <paramref name="isLeaving"/>, so an older result
    /// cannot undo a stop that has just begun.</summary>
    internal void FollowDrain(Func<bool> isLeaving) => _machine.Post(loop =>
    {
        if (isLeaving())
        {
            PlannedStop.BeginHandovers(loop);
        }
        else
        {
            PlannedStop.Undo(loop);
        }
    });

    /// <summary>Stops claiming jobs, and waits for the outcomes of open claims. The time limit and the token end the
    /// wait without an error.</summary>
    internal Task FinishClaimsAsync(TimeSpan limit, CancellationToken token)
    {
        var isOver = StartTimeLimit(limit, token);
        _machine.Post(static loop => loop.Core.Trigger.IsStopping = true);
        return AskLoopAsync(
            static loop => loop.Core.Trigger is { ClaimCount: 0, HasOpenHere: false },
            until: isFinished => isFinished || isOver());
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
