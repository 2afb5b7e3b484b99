using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <summary>Serves the read of one job or one schedule.</summary>
internal sealed class KeyReads(NodeContext node) : IWaiterOwner
{
    private readonly Awaited<PendingRead> _reads = new();

    public void Serve(ulong token, GroupId group, KeyedRead call, NodeOutput output)
    {
        var read = _reads.Add(new PendingRead(token, group, call));
        var refusal = node.Reader.Begin(group, new Waiter(this, read));
        if (refusal != ErrorCode.None)
        {
            _reads.Remove(read);
            OpenCalls.Refuse(token, refusal, output);
            return;
        }

        node.Calls.Open();
    }

    public void OnResult(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        var read = _reads.Take(token);
        var found = answer.IsOk ? Look(read.Group, read.Call, now, output) : answer;
        node.Calls.Answer(read.Token, found, output);
    }

    /// <summary>Reads the rows that are applied so far, without confirming that this node leads.</summary>
    public JobAnswer Look(GroupId group, KeyedRead call, MonoMs now, NodeOutput output)
    {
        if (node.Replicas.Find(group) is not { Machine: JobStateMachine jobs } replica)
        {
            return new JobAnswer(ErrorCode.NotLeader);
        }

        if (replica.IsDamaged)
        {
            return node.Replicas.DamagedAnswer(group);
        }

        try
        {
            return WithLaneWait(call.Read(jobs), group, now);
        }
        catch (RowsDamagedException)
        {
            node.Replicas.MarkDamaged(replica, now, output);
            return node.Replicas.DamagedAnswer(group);
        }
    }

    /// <summary>No row has the wait of a lane that a recipient has refused. Only the leader's memory does.</summary>
    private JobAnswer WithLaneWait(in JobAnswer answer, GroupId group, MonoMs now)
    {
        if (answer.Body is not JobView { Content.Lane.IsSet: true, State: JobState.Scheduled or JobState.Retrying } job
            || node.Engine.Level < FeatureLevel.LaneWaitViews)
        {
            return answer;
        }

        var waitMs = node.Trigger.LaneWaitMsOf(job.Content.Route, job.Key, now);
        return waitMs > 0 && node.Clock.TryNow(group, now, out var time) && time + waitMs > job.Due
            ? answer with { Body = job with { LaneWaitEnd = time + waitMs } }
            : answer;
    }

    private readonly record struct PendingRead(ulong Token, GroupId Group, KeyedRead Call);
}
