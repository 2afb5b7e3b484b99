namespace TimeMachine.Grains.Interfaces;

/// <summary>An HTTP request.</summary>
/// <param name="Method">The method, in capitals.</param>
/// <param name="Target">The percent-encoded path and query.</param>
/// <param name="Headers">The headers by their names.</param>
/// <param name="Body">The body; empty for none.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.rest-message")]
internal sealed record RestMessage(
    [property: Id(0)] string Method,
    [property: Id(1)] string Target,
    [property: Id(2)] Dictionary<string, string> Headers,
    [property: Id(3)] byte[] Body);
