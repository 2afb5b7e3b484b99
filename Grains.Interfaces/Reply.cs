namespace TimeMachine.Grains.Interfaces;

/// <summary>The base of all replies. Check <see cref="Error"/> before you use the other properties.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.reply")]
public abstract record Reply
{
    /// <summary>Why the request was refused; null if it was not.</summary>
    [Id(0)]
    public ErrorReply? Error { get; init; }

    /// <summary>Whether the request succeeded: <see cref="Error"/> is null.</summary>
    public bool IsOk => Error is null;
}
