using TimeMachine.Core.Loop;

namespace TimeMachine.Grains.Hosting;

/// <summary>Runs the steps of a drain or a planned stop on the node's thread.</summary>
internal static class LoopStops
{
    private const int HandoverRetryMs = 20;

    /// <summary>Hands over the node's leaderships. The time limit and the token end the wait without an error.
    /// </summary>
    /// <returns>How many groups this node still leads that another could lead, plus one if attempts are open.</returns>
    public static Task<int> HandOverAsync(this NodeHost host, TimeSpan limit, CancellationToken token)
    {
        var isOver = host.StartTimeLimit(limit, token);
        var retryAt = new MonoMs(long.MinValue);
        return host.AskLoopAsync(HandOver, until: left => left == 0 || isOver());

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
    /// <returns>Whether the node is still leaving.</returns>
    public static Task<bool> FollowDrainAsync(this NodeHost host, Func<bool> isLeaving) => host.AskLoopAsync(loop =>
    {
        PlannedStop.FollowDrain(loop, isLeaving());
        return loop.Core.IsLeaving;
    });

    /// <summary>Stops claiming jobs, and waits for the outcomes of open claims. The time limit and the token end the
    /// wait without an error.</summary>
    public static async Task FinishClaimsAsync(this NodeHost host, TimeSpan limit, CancellationToken token)
    {
        var isOver = host.StartTimeLimit(limit, token);
        await host.AskLoopAsync(static loop => loop.Core.Trigger.IsStopping = true);
        await host.AskLoopAsync(
            static loop => loop.Core.Trigger is { ClaimCount: 0, HasOpenHere: false },
            until: isFinished => isFinished || isOver());
    }

    public static Task<int> CountOpenWebhooksAsync(this NodeHost host) =>
        host.AskLoopAsync(static loop => loop.Core.Trigger.WebhookCount);

    /// <summary>Waits until the open webhooks have their outcomes, or the time is over.</summary>
    public static Task FinishWebhooksAsync(this NodeHost host, Func<bool> isOver) =>
        host.AskLoopAsync(static loop => loop.Core.Trigger.WebhookCount, until: count => count == 0 || isOver());

    /// <summary>Returns the node's shares of the routes' limits. The time limit and the token end the wait without an
    /// error.</summary>
    public static Task ReturnSharesAsync(this NodeHost host, TimeSpan limit, CancellationToken token)
    {
        var isOver = host.StartTimeLimit(limit, token);
        return host.AskLoopAsync(PlannedStop.TryReturnShares, until: isReturned => isReturned || isOver());
    }

    /// <summary>Waits, for a limited time, until the log is ready for a stop.</summary>
    public static Task CoverLogAsync(this NodeHost host, TimeSpan limit, CancellationToken token)
    {
        var isOver = host.StartTimeLimit(limit, token);
        return host.AskLoopAsync(PlannedStop.TryCoverLog, until: isCovered => isCovered || isOver());
    }
}
