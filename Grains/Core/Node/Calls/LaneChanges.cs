using TimeMachine.Core.Calls;

namespace TimeMachine.Core.Node;

/// <summary>Turns a change of a lane's limits into a timestamped command.</summary>
internal sealed class LaneChanges(NodeContext node, LimitedWrites limited) : IWriteOwner
{
    public void Serve(ulong token, GroupId group, KeyedCall call, MonoMs now, NodeOutput output)
    {
        var change = (ChangeLane)call;
        if (!node.Clock.TryNow(group, now, out var time))
        {
            OpenCalls.Refuse(token, ErrorCode.Unavailable, output);
            return;
        }

        if (change.Terms.IsSet && node.Room.IsFull(group, now))
        {
            OpenCalls.Refuse(token, ErrorCode.StorageFull, output);
            return;
        }

        limited.Add(new WriteCall(this, token, group, change), change.ToCommand(time), now, output);
    }
}
