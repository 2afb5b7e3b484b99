namespace TimeMachine.Chaos.Workers;

/// <summary>The settings of a scenario program.</summary>
/// <param name="Kind">One worker.</param>
/// <param name="Urls">The addresses of the nodes, separated by commas.</param>
/// <param name="Key">The API key.</param>
/// <param name="Database">The database of its routes.</param>
/// <param name="Directory">Its working directory, which contains the gates.</param>
internal sealed record WorkerStart(WorkerKind Kind, string Urls, string Key, string Database, string Directory)
{
    public const string Route = "work";

    public string Name { get; init; } = "first";

    /// <summary>The process runs one worker for each route. <c>tm work</c> has only one.</summary>
    public IReadOnlyList<string> Routes { get; init; } = [Route];

    public int Slots { get; init; } = 16;

    /// <summary>The default is so long that a slow machine does not cut jobs off.</summary>
    public int StopWithinSeconds { get; init; } = 600;

    /// <summary>The value of <c>HTTP_PROXY</c>; null for none.</summary>
    public string? HttpProxy { get; init; }
}
