using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Raft;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Node;

/// <summary>The vnodes' side of a route's deletion. At the request of the system group's leader, this node fences the
/// route in the vnodes that it leads, and reports how many of its jobs are unfinished.</summary>
/// <param name="node">The shared parts.</param>
/// <param name="onFenced">Receives the reports for this node's own requests.</param>
internal sealed class FenceRequests(NodeContext node, Action<RouteFence> onFenced) : IWaiterOwner
{
    private readonly Awaited<(NodeId Asker, RouteFence Fence)> _proposed = new();
    private readonly List<NodeEnvelope> _reports = [];
    private readonly ByteWriter _writer = new();

    /// <summary>Whether a fence got its result since the last <see cref="SendReports"/>.</summary>
    public bool HasNews { get; private set; }

    public void SendReports(NodeOutput output)
    {
        HasNews = false;
        _reports.MoveTo(output.Messages);
    }

    public void FenceLed(NodeId asker, RouteFence fence, MonoMs now, NodeOutput output)
    {
        foreach (var vnode in fence.VNodes)
        {
            var group = GroupId.Of(vnode);
            var isLed = node.Engine.Find(group) is { Role: RaftRole.Leader };
            if (!isLed || node.Replicas.Find(group) is not { } replica)
            {
                continue;
            }

            var ofVNode = fence with { VNodes = [vnode] };
            if (replica.IsDamaged)
            {
                Report(asker, ofVNode, node.Replicas.DamagedAnswer(group));
                continue;
            }

            if (!node.Clock.TryNow(group, now, out var time))
            {
                continue;
            }

            var command = new FenceRoute
            {
                Time = time,
                Route = fence.Route,
                RouteRevision = fence.Revision,
                RouteFloor = fence.Floor,
                IsForced = fence.IsForced,
            };
            node.Proposer.Add(replica, command, new Waiter(this, _proposed.Add((asker, ofVNode))), now, output);
        }
    }

    /// <summary>Called when a fence was applied or lost. The deletion asks again for lost ones.</summary>
    public void OnResult(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        if (_proposed.TryTake(token, out var proposed))
        {
            HasNews = true;
            Report(proposed.Asker, proposed.Fence, answer);
        }
    }

    private void Report(NodeId asker, RouteFence fence, in JobAnswer answer)
    {
        var fenced = fence with { UnfinishedCount = answer.UnfinishedCount, Code = answer.Code };
        if (asker == node.Self)
        {
            onFenced(fenced);
            return;
        }

        _writer.Clear();
        fenced.Write(_writer);
        _reports.Add(node.Messenger.Wrap(asker, NodeMessageKind.FenceResponse, GroupId.System, _writer.WrittenMemory));
    }
}
