using TimeMachine.Core.Triggering;

namespace TimeMachine.Grains.Hosting;

/// <summary>Connects the sender of one attempt with the node. Thread-safe.</summary>
public interface IAttemptLink
{
    /// <summary>Asks whether the request may still be written. The sender calls this when the connection is open, right
    /// before the first byte. The task waits for the job's due time and for the route's rate limit.</summary>
    /// <returns>False if the request must not be written. The attempt is then over and needs no report.</returns>
    /// <remarks>Call it once. The caller may continue on the node's thread. It must not block there, and must leave
    /// that thread before any work whose duration the recipient controls.</remarks>
    public Task<bool> MayWriteAsync();

    /// <summary>Asks how much longer a request may wait that has reached its timeout, because the recipient may be
    /// working through a queue. The sender asks again after that time.</summary>
    /// <returns>Zero if the attempt has timed out. A link without a node knows no other requests, and returns zero.
    /// </returns>
    public Task<TimeSpan> ExtendTimeoutAsync() => Task.FromResult(TimeSpan.Zero);

    /// <summary>Reports the outcome, once.</summary>
    public void OnEnded(AttemptResult result);

    /// <summary>Reports, once, that the response has ended or its connection is closed. Required after an outcome with
    /// <see cref="AttemptResult.IsResponseOpen"/>.</summary>
    public void OnClosed();
}
