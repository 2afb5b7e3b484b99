namespace TimeMachine.Simulation.Lateness.Queues;

/// <summary>A recipient that works on a few slow jobs at a time and accepts others at once, and the jobs that it gets.
/// </summary>
public sealed record QueueCase
{
    public int NodeCount { get; init; } = 1;

    /// <summary>Whether each job has a separate lane. Otherwise, none has a lane.</summary>
    public bool HasLanes { get; init; } = true;

    /// <summary>The route's limit of open requests; 0 for none.</summary>
    public int Concurrency { get; init; }

    /// <summary>How many slow jobs the recipient works on at a time.</summary>
    public int SlotCount { get; init; } = 2;

    /// <summary>The work for a slow job, in ms.</summary>
    public int WorkMs { get; init; } = 1_000;

    /// <summary>The work for a slow job is longer by a random time below this one, in ms.</summary>
    public int WorkSpreadMs { get; init; } = 1;

    public int SlowCount { get; init; } = 60;

    /// <summary>The interval between slow jobs, in ms; 0 if they are due together.</summary>
    public int SlowEveryMs { get; init; }

    /// <summary>The first slow job is due this long after the first quick one, in ms.</summary>
    public int SlowAfterMs { get; init; } = 500;

    public int QuickCount { get; init; } = 100;

    /// <summary>The interval between quick jobs, in ms; 0 if they are due together.</summary>
    public int QuickEveryMs { get; init; } = 50;

    /// <summary>How late a quick job may arrive, in ms; null if that is not checked.</summary>
    public int? QuickLateMsMax { get; init; }
}
