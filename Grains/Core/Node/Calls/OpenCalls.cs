using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Node;

/// <summary>Counts and answers the calls of clients. A call is either refused at once, or opened; an open call ends
/// with <see cref="Answer"/> or <see cref="Resume"/>.</summary>
internal sealed class OpenCalls(MultiRaft engine, ReplicaSet replicas, int callsMax) : IWaiterOwner
{
    /// <summary>The number of calls that wait for their responses.</summary>
    public int Count { get; private set; }

    /// <summary>Responds to a call that is not open.</summary>
    public static void Refuse(ulong token, ErrorCode code, NodeOutput output) =>
        Refuse(token, new JobAnswer(code), output);

    /// <summary>Responds to a call that is not open.</summary>
    public static void Refuse(ulong token, in JobAnswer answer, NodeOutput output) =>
        output.Answers.Add(new CallAnswer(token, answer, default));

    /// <summary>Responds to a call that is not open, and names the leader if it is known.</summary>
    public static void RefuseAsFollower(ulong token, RaftCore? core, NodeOutput output)
    {
        var leader = NodeId.None;
        if (core is not null && core.Configuration.TryGet(core.Leader, out var member))
        {
            leader = member.Node;
        }

        output.Answers.Add(new CallAnswer(token, new JobAnswer(ErrorCode.NotLeader), leader));
    }

    /// <summary>Whether this node can serve a call for the group. If not, adds the refusal to the output.</summary>
    public bool MayServe(ulong token, GroupId group, NodeOutput output)
    {
        var core = engine.Find(group);
        if (core is null || core.Role != RaftRole.Leader)
        {
            RefuseAsFollower(token, core, output);
            return false;
        }

        if (replicas.Find(group) is not { IsDamaged: false })
        {
            Refuse(token, replicas.DamagedAnswer(group), output);
            return false;
        }

        // The calls of a hanging store may never end.
        if (Count >= (group == replicas.Checkpoints.Hanging ? callsMax / 2 : callsMax))
        {
            Refuse(token, ErrorCode.Overloaded, output);
            return false;
        }

        return true;
    }

    /// <summary>Opens a call whose response comes later.</summary>
    public void Open() => Count++;

    /// <summary>Returns a waiter whose result becomes the response to an open call.</summary>
    public Waiter WaiterOf(ulong token) => new(this, token);

    /// <summary>Ends an open call with its response.</summary>
    public void Answer(ulong token, in JobAnswer answer, NodeOutput output)
    {
        Close();
        output.Answers.Add(new CallAnswer(token, answer, default));
    }

    /// <summary>Serves an open call from the beginning, after it was deferred. It passes all checks again.</summary>
    public void Resume(in WriteCall call, MonoMs now, NodeOutput output)
    {
        Close();
        if (MayServe(call.Token, call.Group, output))
        {
            call.Owner.Serve(call.Token, call.Group, call.Request, now, output);
        }
    }

    public void OnResult(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output) =>
        Answer(token, answer, output);

    private void Close()
    {
        Invariant.Require(Count > 0);
        Count--;
    }
}
