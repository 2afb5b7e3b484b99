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
        var proof = await AskLoopAsync(RouteProof.Begin).ConfigureAwait(false);
        return await AskLoopAsync(proof.IsComplete, until: isDone => isDone || isOver()).ConfigureAwait(false);
    }

    internal Func<bool> StartTimeLimit(TimeSpan limit, CancellationToken token)
    {
        var begun = _time.GetTimestamp();
        return () => _time.GetElapsedTime(begun) >= limit || token.IsCancellationRequested;
    }
}
