using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

namespace TimeMachine.Grains.Hosting;

/// <summary>Passes the polls of workers to the node's thread, and measures how long they wait there.</summary>
internal sealed class HostPolls(
    NodeMachine machine, TimeProvider time, Func<(ulong Token, Task<CallAnswer> Answer)> beginCall)
{
    private readonly Dictionary<ulong, Action<long>> _waiting = [];
    private long _turnBegunAt;

    /// <summary>Waits for due jobs of a pull route. Thread-safe.</summary>
    /// <param name="poll">The route and the limits.</param>
    /// <param name="cancellation">Ends the wait early. The answer may still have jobs.</param>
    /// <returns>An answer whose body is a <see cref="PulledJobs"/>, or a refusal.</returns>
    public async Task<PollResult> PullAsync(PollRequest poll, CancellationToken cancellation)
    {
        var begunAt = time.GetTimestamp();
        var answeredAt = begunAt;
        var (token, answer) = beginCall();
        machine.Post(loop =>
        {
            _waiting.Add(token, at => answeredAt = Math.Max(begunAt, at));
            loop.Core.Pull(token, poll, loop.Now, loop.Output);
        });
        await using var ending = cancellation.Register(
            () => machine.Post(loop => loop.Core.EndPoll(token, loop.Output)));
        var answered = await answer.ConfigureAwait(false);
        return new PollResult(answered.Answer, (long)time.GetElapsedTime(begunAt, answeredAt).TotalMilliseconds);
    }

    /// <summary>Waits until one of several routes has due jobs. Thread-safe.</summary>
    /// <param name="watch">The routes and the longest wait.</param>
    /// <param name="cancellation">Ends the wait early.</param>
    /// <returns>An answer whose body is a <see cref="WatchedRoutes"/>, or a refusal.</returns>
    public async Task<JobAnswer> WatchAsync(WatchRequest watch, CancellationToken cancellation)
    {
        var (token, answer) = beginCall();
        machine.Post(loop => loop.Core.Watch(token, watch, loop.Now, loop.Output));
        await using var ending = cancellation.Register(
            () => machine.Post(loop => loop.Core.EndPoll(token, loop.Output)));
        return (await answer.ConfigureAwait(false)).Answer;
    }

    /// <summary>Called on the node's thread before each turn.</summary>
    public void OnTurn() => _turnBegunAt = time.GetTimestamp();

    /// <summary>Called on the node's thread before a call gets its answer.</summary>
    public void OnAnswer(ulong token)
    {
        if (_waiting.Remove(token, out var noteTime))
        {
            // The process may have been frozen since the core checked the jobs' age, so the whole turn counts as age.
            noteTime(_turnBegunAt);
        }
    }
}
