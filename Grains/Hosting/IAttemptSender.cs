using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Grains.Hosting;

/// <summary>Sends attempts. Each attempt is written to one socket, once.</summary>
public interface IAttemptSender
{
    /// <summary>Starts an attempt and returns without waiting for it.</summary>
    /// <param name="attempt">The request and its target.</param>
    /// <param name="link">The sender asks this link before the first byte, and reports the outcome to it.</param>
    public void Send(in SendRequest attempt, IAttemptLink link);

    /// <summary>Counts an attempt that a worker makes instead. It runs on the node's thread.</summary>
    public void Record(in WorkerAttempt attempt)
    {
    }

    /// <summary>Counts a job that has expired instead. It runs on the node's thread.</summary>
    public void RecordExpiry(JobKey job)
    {
    }
}
