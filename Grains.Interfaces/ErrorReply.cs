using System.Collections.Immutable;

namespace TimeMachine.Grains.Interfaces;

/// <summary>The reason why a request was refused.</summary>
/// <param name="Code">The stable error code, such as E001; see docs/errors.</param>
/// <param name="Message">A description for people.</param>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.error")]
public sealed record ErrorReply([property: Id(0)] string Code, [property: Id(1)] string Message)
{
    /// <summary>Further facts, such as the invalid field and its limit, or the current version.</summary>
    [Id(2)]
    public ImmutableSortedDictionary<string, string> Details { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>How long to wait before a retry, in ms; 0 if a retry would not help.</summary>
    [Id(3)]
    public int RetryAfterMs { get; init; }
}
