using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Routing;

/// <summary>A try to send. The transport may lose or delay it, but must never deliver it twice. The response must carry
/// <paramref name="TryId"/>. All tries of a request share the same <paramref name="Call"/>.</summary>
public readonly record struct RouterSend(NodeId Node, GroupId Group, ulong TryId, GroupCall Call);

/// <summary>The result of a request, with the token that the caller passed to the router.</summary>
public readonly record struct RouterResult(ulong Token, JobAnswer Answer)
{
    /// <summary>Whether a try has no definite response. It may take effect even after this result.</summary>
    public bool HasOpenTries { get; init; }
}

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
