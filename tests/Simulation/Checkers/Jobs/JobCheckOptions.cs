using TimeMachine.Simulation.Clocks;

namespace TimeMachine.Simulation.Checkers.Jobs;

/// <summary>The bounds that the job checkers judge by.</summary>
public sealed record JobCheckOptions
{
    /// <summary>
    /// How far ahead of its due time a job may be claimed by the proposer's due clock, in milliseconds.
    /// </summary>
    public long ClaimLeadMsMax { get; init; } = 32;

    /// <summary>The error of the good clocks, in microseconds: a send may be that much early by true time.</summary>
    public long ClockErrorUs { get; init; } = 50_000;

    /// <summary>The error that all good clocks share, if the run has one.</summary>
    public CommonClock? CommonClock { get; init; }

    /// <summary>Whether dead and unknown jobs have no retention, and so must stay.</summary>
    public bool KeepsDead { get; init; }

    /// <summary>After faults stopped, a due admissible job may wait this long, in milliseconds.</summary>
    public long LivenessMs { get; init; } = 30_000;

    /// <summary>The open claims that a node may have.</summary>
    public int ClaimsMax { get; init; } = 4_096;

    /// <summary>
    /// A node may claim this long after its route table was last confirmed, in milliseconds of true time.
    /// </summary>
    public long ConfirmedMsMax { get; init; } = 2_050;

    /// <summary>
    /// How long an older revision of a route may still be at work after a newer one was acknowledged.
    /// </summary>
    public long StaleRevisionMs { get; init; } = 20_000;

    /// <summary>Budget of the linearizability search of one job.</summary>
    public int LinearizabilityStepsMax { get; init; } = 1_000_000;

    /// <summary>The log time after which a request id may be forgotten, in milliseconds.</summary>
    public long RequestIdMs { get; init; } = 60_000;

    /// <summary>
    /// The same for an id that a node drew. Log time may be ahead of a command's, so this is half of what nodes keep.
    /// </summary>
    public long DrawnIdMs { get; init; } = DrawnAgeMs / 2;

    /// <summary>
    /// How long simulated nodes keep such ids: less than routers repeat a request, so that repeats come too late.
    /// </summary>
    public const long DrawnAgeMs = 1_000;
}
