using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Node;

/// <summary>Turns a part of a backup into a timestamped command.</summary>
internal sealed class RestoreWrites(NodeContext node, LimitedWrites limited) : IWriteOwner
{
    public void Serve(ulong token, GroupId group, KeyedCall call, MonoMs now, NodeOutput output)
    {
        // With an old route table, a fence could stop the block halfway. Its stored jobs would count as skipped.
        var hasRoutes = node.Gate.IsConfirmed(now);
        var hasTime = node.Clock.TryNow(group, now, out var time);
        var refusal = call.PayloadBytes > JobContent.MetaBytesMax ? ErrorCode.InvalidRequest
            : node.Room.IsFull(group, now) ? ErrorCode.StorageFull
            : hasTime && hasRoutes ? ErrorCode.None
            : ErrorCode.Overloaded;
        if (refusal != ErrorCode.None)
        {
            OpenCalls.Refuse(token, refusal, output);
            return;
        }

        KeyedCommand command = call is FillVNode fill
            ? fill.ToCommand(time, node.Routes.Revision)
            : ((RestoreJobBlock)call).ToCommand(time, node.NextSalt(), node.Routes.Revision);
        limited.Add(new WriteCall(this, token, group, call), command, now, output);
    }
}
