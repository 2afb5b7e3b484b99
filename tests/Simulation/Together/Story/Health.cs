namespace TimeMachine.Simulation.Together;

/// <summary>How the attempts of a job end.</summary>
internal enum Health
{
    Healthy,

    /// <summary>The first two attempts fail.</summary>
    Flaky,

    /// <summary>All attempts fail for several seconds.</summary>
    Stubborn,

    /// <summary>The first attempt makes the job dead.</summary>
    Fatal,
}
