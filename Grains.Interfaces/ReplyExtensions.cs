namespace TimeMachine.Grains.Interfaces;

/// <summary>Turns refusals into exceptions.</summary>
public static class ReplyExtensions
{
    /// <summary>Returns the reply if the request succeeded.</summary>
    /// <exception cref="TimeMachineException">The request was refused.</exception>
    public static T OrThrow<T>(this T reply)
        where T : Reply
    {
        ArgumentNullException.ThrowIfNull(reply);
        return reply.Error is { } error ? throw new TimeMachineException(error) : reply;
    }
}
