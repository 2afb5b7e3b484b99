namespace TimeMachine.Core.Node;

/// <summary>The periods of the background checks of stored data.</summary>
public sealed record ScrubOptions
{
    private const long DayMs = 86_400_000;

    /// <summary>The node reads all its files once in this time, in ms.</summary>
    public long PeriodMs { get; init; } = 7 * DayMs;

    /// <summary>The bytes of removed rows leave the node's files within this time, in ms.</summary>
    public long ErasureMs { get; init; } = 30 * DayMs;

    /// <summary>How long copies of removed data are kept, such as past attempts and the filters of finished bulk
    /// operations, in ms. It is at least six hours.</summary>
    public long CopyMs => Math.Max(ErasureMs, DayMs) / 4;

    /// <summary>A copy is removed within this time after its original, in ms. It includes an hour for the work.
    /// </summary>
    public long CopyLagMs => CopyMs + (DayMs / 24);

    /// <summary>One step of a scrub reads about this many bytes.</summary>
    public int StepBytes { get; init; } = 1 << 20;
}
