namespace TimeMachine.Testing;

/// <summary>How a worker has ended an attempt.</summary>
public enum WorkerOutcome
{
    /// <summary>The job has succeeded.</summary>
    Done,

    /// <summary>The handler threw an exception, or asked for a retry. The job may have used its last attempt.</summary>
    Failed,

    /// <summary>The handler has given the job up, so it is dead.</summary>
    GivenUp,

    /// <summary>The job continues later. This counts as no failure.</summary>
    Postponed,

    /// <summary>The worker could not run the job, and has not begun it.</summary>
    Declined,

    /// <summary>The worker has returned the job without calling its handler, for example because it stops.</summary>
    Released,
}
