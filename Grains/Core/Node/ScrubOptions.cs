namespace TimeMachine.Core.Node;

/// <summary>The periods of the background checks of stored data.</summary>
public sealed record ScrubOptions
{
    private const long DayMs = 86_400_000;

    /// <summary>The node reads all its files once in this time, in ms.</summary>
    public long PeriodMs { get; init; } = 7 * DayMs;

    /// <summary>The bytes of removed rows leave the node's files within this time, in ms.</summary>
    public long ErasureMs { get; init; } = 30 * DayMs;

    /// <summary>One step of a scrub reads about this many bytes.</summary>
    public int StepBytes { get; init; } = 1 << 20;
}
