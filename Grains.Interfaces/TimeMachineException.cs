namespace TimeMachine.Grains.Interfaces;

/// <summary>A refused request; thrown by <see cref="ReplyExtensions.OrThrow{T}"/>.</summary>
public sealed class TimeMachineException(ErrorReply error) : Exception($"{error?.Code}: {error?.Message}")
{
    /// <summary>The error of the reply, with its code and details.</summary>
    public ErrorReply Error { get; } = error ?? throw new ArgumentNullException(nameof(error));
}
