namespace TimeMachine.Core.Triggering;

/// <summary>The tolerances of <see cref="DueClock"/>. Their ranges are not checked here.</summary>
public sealed record DueClockOptions
{
    /// <summary>The largest step of the wall clock that is adopted without agreement of the peers, in ms.</summary>
    public int StepMs { get; init; } = 50;

    /// <summary>How long a peer's reading stays fresh, in ms.</summary>
    public int ReadingAgeMs { get; init; } = 2_000;

    /// <summary>How long an unresponsive peer still counts in the total when a step needs a majority, in ms.</summary>
    public int RememberMs { get; init; } = 5_000;

    /// <summary>The largest distance from the median at which a node may still lead, in ms.</summary>
    /// <remarks>Two wall clocks agree up to the same distance. With a smaller one, a node that may lead could not
    /// follow a step of all clocks.</remarks>
    public int LeadSkewMs { get; init; } = 500;
}
