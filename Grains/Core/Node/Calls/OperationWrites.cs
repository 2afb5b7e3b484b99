using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Operations;

namespace TimeMachine.Core.Node;

/// <summary>Proposes a client's start or change of a bulk operation.</summary>
internal sealed class OperationWrites(NodeContext node)
{
    public void Serve(ulong token, GroupId group, ChangeOperation call, MonoMs now, NodeOutput output)
    {
        if (!node.Clock.TryNow(group, now, out var time))
        {
            OpenCalls.Refuse(token, ErrorCode.Unavailable, output);
            return;
        }

        var vnode = ((JobStateMachine)node.Replicas[group].Machine).VNode;
        if (!call.IsStop && new OperationExpiry(vnode, node.Options.Scrub.CopyMs, time).MayBeForgotten(call.Spec))
        {
            OpenCalls.Refuse(token, ErrorCode.TooManyOperations, output);
            return;
        }

        node.Calls.Open();
        var command = call.ToCommand(group.VNode, time);
        node.Proposer.Add(node.Replicas[group], command, node.Calls.WaiterOf(token), now, output);
    }
}
