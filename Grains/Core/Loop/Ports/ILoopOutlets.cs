using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Loop;

/// <summary>Receives everything that a node sends out of its process. Each call returns at once.</summary>
public interface ILoopOutlets
{
    /// <summary>Sends a batch to a peer. Its bytes are valid only until this returns.</summary>
    public void SendBatch(in PeerBatch batch);

    /// <summary>Sends a message to another node. It may be lost or arrive twice.</summary>
    public void SendMessage(in NodeEnvelope message);

    /// <summary>Begins an attempt. The sender connects, calls <see cref="NodeLoop.AskToWrite"/>, writes at most once,
    /// and reports the outcome.</summary>
    public void BeginAttempt(in SendRequest attempt);

    public void Answer(in CallAnswer answer);

    /// <summary>Records the attempts of workers that began or ended in a turn. Nothing depends on it.</summary>
    public void Record(List<WorkerAttempt> attempts)
    {
    }

    /// <summary>Records the jobs that expired in a turn. Nothing depends on it.</summary>
    public void RecordExpiries(List<JobKey> jobs)
    {
    }
}

/// <summary>An attempt that has a connection and waits for permission to write.</summary>
public interface IWriteRequest
{
    public GroupId Group { get; }

    /// <summary>The number of the command that claimed the job.</summary>
    public CommandNumber Claim { get; }

    /// <summary>Completes the request, exactly once. A denied attempt ends without reporting an outcome.</summary>
    public void Answer(bool mayWrite);
}
