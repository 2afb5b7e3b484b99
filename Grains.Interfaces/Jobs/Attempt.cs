namespace TimeMachine.Grains.Interfaces;

/// <summary>One request to the recipient of a job.</summary>
/// <param name="Number">The attempt's number, starting at 1. A debounced job shows the last failure of the version
/// that it has replaced as number 0.</param>
/// <param name="AtMs">When it was sent, in ms since 1970.</param>
/// <param name="Status">The HTTP status of the response; 0 if there was no response.</param>
/// <param name="Error">Why it failed; null if it succeeded.</param>
/// <param name="DurationMs">The time from the send to the outcome, in ms.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.attempt")]
public sealed record Attempt(
    [property: Id(0)] int Number,
    [property: Id(1)] long AtMs,
    [property: Id(2)] int Status,
    [property: Id(3)] string? Error,
    [property: Id(4)] int DurationMs)
{
    /// <summary>A worker's description of the failure, or the start of the response if the route keeps responses; null
    /// for none. It can contain any characters, so show it as text.</summary>
    [Id(5)]
    public string? Message { get; init; }

    /// <summary>The id of the attempt's trace, as 32 hexadecimal digits; null for none.</summary>
    [Id(6)]
    public string? TraceId { get; init; }

    /// <summary>The name of the attempt's worker; null if it is unknown.</summary>
    [Id(7)]
    public string? Worker { get; init; }

    /// <summary>The class of the worker's error; null for none.</summary>
    [Id(8)]
    public string? ErrorType { get; init; }

    /// <summary>The first frames of that error; null for none. Only the newest attempt with a stack keeps it.</summary>
    [Id(9)]
    public string? ErrorStack { get; init; }
}
