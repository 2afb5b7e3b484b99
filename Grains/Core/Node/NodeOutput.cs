using TimeMachine.Core.Calls;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Changes;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>The response to a call. With NotLeader, <paramref name="Leader"/> is the leader's node, if known.</summary>
public readonly record struct CallAnswer(ulong Token, JobAnswer Answer, NodeId Leader)
{
    public CallReply Reply => new(Answer, Leader);
}

/// <summary>A message to another node, outside of Raft.</summary>
public readonly record struct NodeEnvelope(NodeId To, byte[] Bytes);

/// <summary>A job that has left for a worker, or with a <paramref name="Result"/>, the end of that attempt.</summary>
public readonly record struct WorkerAttempt(RouteKey Route, JobKey Key, long LatenessMs, AttemptResult? Result = null)
{
    /// <summary>The job's state after the attempt; only valid with a result.</summary>
    public JobState State { get; init; }
}

/// <summary>The output of a node's turn or of applying entries, as plain data. The lists are reused.</summary>
public sealed class NodeOutput
{
    /// <summary>The engine's output, replaced at each turn.</summary>
    public EngineOutput Engine { get; } = new();

    /// <summary>Responses to calls. A response is added only after its result is committed and applied.</summary>
    public List<CallAnswer> Answers { get; } = [];

    public List<NodeEnvelope> Messages { get; } = [];

    /// <summary>Claimed attempts. The sender connects, calls BeginSend, and writes if permitted.</summary>
    public List<ReadySend> Sends { get; } = [];

    /// <summary>The attempts of workers that have begun or ended, for metrics.</summary>
    public List<WorkerAttempt> WorkerAttempts { get; } = [];

    /// <summary>The jobs that have expired in the vnodes that this node leads, for the activity.</summary>
    public List<JobKey> Expiries { get; } = [];

    /// <summary>Rows that work is waiting for.</summary>
    public List<RowFetch> Fetches { get; } = [];

    /// <summary>Groups to checkpoint; completed by OnCheckpointEnded.</summary>
    public List<GroupId> Checkpoints { get; } = [];

    /// <summary>Groups whose local rows or log were found damaged. They are no longer read or applied to. The host ends
    /// the replica, or leaves it unchanged if it has no peers.</summary>
    public List<GroupId> Damaged { get; } = [];

    /// <summary>Whether the applied entries have indexed enough jobs for one turn.</summary>
    internal bool HasIndexedEnough => IndexedCount >= 256;

    /// <inheritdoc cref="Replication.ApplyOutput.IndexedCount"/>
    internal int IndexedCount { get; set; }

    /// <summary>Empties the lists, except those of <see cref="Engine"/>.</summary>
    public void Clear()
    {
        Answers.Clear();
        Messages.Clear();
        Sends.Clear();
        WorkerAttempts.Clear();
        Expiries.Clear();
        Fetches.Clear();
        Checkpoints.Clear();
        Damaged.Clear();
        IndexedCount = 0;
    }

    internal void AddExpiries(ReadOnlySpan<JobChange> changes)
    {
        foreach (var change in changes)
        {
            if (change is { State: JobState.Expired, IsDeleted: false })
            {
                Expiries.Add(change.Key);
            }
        }
    }
}
