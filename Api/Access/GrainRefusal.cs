using TimeMachine.Api.Http;

namespace TimeMachine.Api.Access;

/// <summary>Refuses a call of the contract without running it.</summary>
public static class GrainRefusal
{
    private const int RetryAfterMs = 100;

    /// <summary>Replies that this node cannot serve the call now.</summary>
    public static void SetUnavailable(IIncomingGrainCallContext call)
    {
        ArgumentNullException.ThrowIfNull(call);
        Set(call, Refusals.Of(ErrorCodes.Unavailable) with { RetryAfterMs = RetryAfterMs });
    }

    /// <summary>Sets an empty reply of the method's type, with an error.</summary>
    internal static void Set(IIncomingGrainCallContext call, ErrorReply error)
    {
        var replyType = call.InterfaceMethod.ReturnType.GenericTypeArguments[0];
        call.Result = (Reply)Activator.CreateInstance(replyType)! with { Error = error };
    }
}
