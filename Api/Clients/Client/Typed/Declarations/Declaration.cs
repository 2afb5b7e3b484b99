namespace TimeMachine.Client;

/// <summary>A route or a schedule that an application declares at registration.</summary>
internal abstract record Declaration
{
    /// <summary>The words by which messages refer to it.</summary>
    public abstract string Name { get; }
}
