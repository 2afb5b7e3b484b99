namespace TimeMachine.Core.Jobs;

/// <summary>A likely mistake in a change that was made. Numbers are stable and append-only.</summary>
public enum JobWarning
{
    None = 0,

    /// <summary>The job has reset the limits of its lane to the defaults.</summary>
    LimitsWereReset = 1,

    /// <summary>The job's limits do not apply, because an operator has set others.</summary>
    LimitsAreFixed = 2,

    /// <summary>The job was in a lane, and its new version has none.</summary>
    LeftLane = 3,

    /// <summary>The job waits for an earlier one, whose delay began before the clock stepped back.</summary>
    TimeWasRaised = 4,
}
