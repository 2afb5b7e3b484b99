using TimeMachine.Core.Routes;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <content>Messages between nodes outside Raft.</content>
public sealed partial class NodeCore
{
    /// <summary>Handles another node's encoded message. If that forces a full entry to be proposed and the proposal is
    /// refused, the refusals go to <paramref name="output"/>.</summary>
    /// <returns>None, or the reason why the message was dropped.</returns>
    public ErrorCode Receive(ReadOnlyMemory<byte> bytes, MonoMs now, NodeOutput output)
    {
        var error = NodeMessage.TryDecode(bytes, out var message);
        if (!Engine.TryFollow(message.Level))
        {
            return ErrorCode.VersionTooOld;
        }

        if (error != ErrorCode.None || NodeMessage.LevelOf(message.Kind) > Engine.LevelMax)
        {
            return error == ErrorCode.None ? ErrorCode.MalformedFormat : error;
        }

        switch (message.Kind)
        {
            case NodeMessageKind.LeaseRequest:
                error = LeaseCodec.TryRead(message.Body.Span, out LeaseRequest? request);
                if (request is not null)
                {
                    _granter?.OnRequest(request, now);
                }

                return error;
            case NodeMessageKind.LeaseResponse:
                error = LeaseCodec.TryRead(message.Body.Span, out LeaseResponse? response);
                if (response is not null)
                {
                    TakeResponse(response, now);
                }

                return error;
            case NodeMessageKind.ForwardOutcomes:
                TakeForwarded(message);
                return ErrorCode.None;
            case NodeMessageKind.OpenAttempts:
                error = OpenAttempts.TryDecode(message.Group, message.Body.Span, out var open);
                if (error == ErrorCode.None)
                {
                    Trigger.OnOpenElsewhere(open.Group, open.Claims, now);
                }

                return error;
            case NodeMessageKind.FenceRequest or NodeMessageKind.FenceResponse:
                error = RouteFence.TryRead(message.Body.Span, out var fence);
                if (fence is not null)
                {
                    TakeFence(message, fence, now, output);
                }

                return error;
            case NodeMessageKind.DatabaseUsage:
                return _usage.Others.OnReport(message.From, message.Body.Span, now);
            case NodeMessageKind.UsageCheck:
                return TakeUsageCheck(message, now, output);
            default:
                return ErrorCode.MalformedFormat;
        }
    }

    /// <summary>Encodes a message. The cluster must have reached the feature level of its kind.</summary>
    private NodeEnvelope Wrap(NodeId to, NodeMessageKind kind, GroupId group, ReadOnlyMemory<byte> body)
    {
        Invariant.Require(to != Self);
        var message = new NodeMessage(kind, Self, group, ReplicaId.None, body) { Level = Engine.Level };
        return new NodeEnvelope(to, message.Encode());
    }

    private void TakeFence(in NodeMessage message, RouteFence fence, MonoMs now, NodeOutput output)
    {
        if (message.Kind == NodeMessageKind.FenceRequest)
        {
            FenceLed(message.From, fence, now, output);
        }
        else
        {
            TakeFenced(fence);
        }
    }
}
