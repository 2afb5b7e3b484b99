namespace TimeMachine.Grains.Placement;

/// <summary>The grain's node is not an active member. This is not an Orleans exception type, because Orleans retries
/// those for hundreds of milliseconds.</summary>
[GenerateSerializer]
[Alias("timemachine.node-down")]
public sealed class NodeDownException : IOException
{
    /// <inheritdoc cref="NodeDownException"/>
    public NodeDownException(string message)
        : base(message)
    {
    }
}
