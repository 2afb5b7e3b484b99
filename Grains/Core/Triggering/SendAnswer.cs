namespace TimeMachine.Core.Triggering;

/// <summary>Whether a sender that has a connection may write its request.</summary>
public enum SendDecision : byte
{
    /// <summary>Write the request now, once.</summary>
    Write = 1,

    /// <summary>Do not write yet. Check again at <see cref="SendAnswer.AskAgainAt"/>.</summary>
    Wait = 2,

    /// <summary>Write nothing: the claim is over.</summary>
    No = 3,
}

/// <summary>The result of the check before a write. <paramref name="AskAgainAt"/> is set only for
/// <see cref="SendDecision.Wait"/>.</summary>
public readonly record struct SendAnswer(SendDecision Decision, MonoMs AskAgainAt = default)
{
    /// <summary>Write now.</summary>
    public static SendAnswer Write => new(SendDecision.Write);

    /// <summary>Write nothing.</summary>
    public static SendAnswer No => new(SendDecision.No);
}
