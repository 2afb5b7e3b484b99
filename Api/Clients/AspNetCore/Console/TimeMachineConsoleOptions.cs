namespace TimeMachine.Client;

/// <summary>Says who may change something with a mapped console. By default, each user who may open it can.</summary>
public sealed record TimeMachineConsoleOptions
{
    /// <summary>Whether the console refuses all changes, whatever <see cref="WritePolicy"/> is.</summary>
    public bool ReadOnly { get; init; }

    /// <summary>The name of a second authorization policy. The console is read-only for users who do not meet it.
    /// </summary>
    public string? WritePolicy { get; init; }
}
