namespace TimeMachine.Chaos;

/// <summary>The arguments with which dotnet starts a node.</summary>
/// <param name="Newer">The present version.</param>
/// <param name="Older">An older version; null if the run has none.</param>
/// <param name="LimitMib">The memory limit that the runtime sees; null for that of the machine.</param>
internal sealed record NodeBuilds(IReadOnlyList<string> Newer, IReadOnlyList<string>? Older, int? LimitMib)
{
    /// <summary>The command that runs dotnet.</summary>
    public IReadOnlyList<string> Command { get; init; } = ["dotnet"];
}
