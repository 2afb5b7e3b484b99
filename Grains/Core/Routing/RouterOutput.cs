using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Routing;

/// <summary>A try to send. The transport may lose or delay it, but must never deliver it twice. The response must carry
/// <paramref name="TryId"/>. All tries of a request share the same <paramref name="Request"/> object and request
/// id.</summary>
public readonly record struct RouterSend(NodeId Node, GroupId Group, ulong TryId, JobRequest Request);

/// <summary>The result of a request, with the token that the caller passed to <see cref="Router.Submit"/>.</summary>
public readonly record struct RouterResult(ulong Token, JobAnswer Answer);

/// <summary>The response to a try.</summary>
/// <param name="Answer">The node's response. <see cref="ErrorCode.Unavailable"/> means that the try provably never
/// reached a node, and <see cref="ErrorCode.OutcomeUnknown"/> that it may have.</param>
/// <param name="LeaderHint">From a node that does not lead: the leader that it knows, or none.</param>
public readonly record struct RouterAnswer(JobAnswer Answer, NodeId LeaderHint = default);

/// <summary>The output of a <see cref="Router"/>. The caller owns and reuses it.</summary>
public sealed class RouterOutput
{
    public List<RouterSend> Sends { get; } = [];

    public List<RouterResult> Results { get; } = [];

    public void Clear()
    {
        Sends.Clear();
        Results.Clear();
    }
}
