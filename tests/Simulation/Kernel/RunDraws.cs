namespace TimeMachine.Simulation.Kernel;

/// <summary>The seeded streams of a run, one a purpose. Numbers are append-only: a new purpose shifts no old
/// seed.</summary>
public sealed class RunDraws(ulong seed)
{
    /// <summary>The swarm configuration of the run.</summary>
    public Draws Swarm { get; } = new(seed, 1);

    /// <summary>Delays, losses, duplicates, order.</summary>
    public Draws Network { get; } = new(seed, 2);

    /// <summary>Sync times, what survives a crash, which bit flips.</summary>
    public Draws Disk { get; } = new(seed, 3);

    /// <summary>The schedule of faults.</summary>
    public Draws Faults { get; } = new(seed, 4);

    /// <summary>Offsets, drifts and steps of clocks.</summary>
    public Draws Clocks { get; } = new(seed, 5);

    /// <summary>What the clients do.</summary>
    public Draws Workload { get; } = new(seed, 6);

    /// <summary>How recipients answer.</summary>
    public Draws Recipients { get; } = new(seed, 7);

    /// <summary>Seeds and ids that nodes need from their shell.</summary>
    public Draws Nodes { get; } = new(seed, 8);

    /// <summary>Which version of the program each node runs.</summary>
    public Draws Versions { get; } = new(seed, 12);

    /// <summary>The schedules, and the time-zone data of the nodes.</summary>
    public Draws Schedules { get; } = new(seed, 13);

    /// <summary>Searches, counts and bulk operations.</summary>
    public Draws Queries { get; } = new(seed, 15);

    /// <summary>The jobs of pull routes, and their workers.</summary>
    public Draws Workers { get; } = new(seed, 42);

    /// <summary>Lanes, debounced jobs, and their workers.</summary>
    public Draws Flow { get; } = new(seed, 68);

    /// <summary>The alerts of schedules.</summary>
    public Draws Alerts { get; } = new(seed, 684);

    /// <summary>Opening hours, their jobs and workers, and forecasts.</summary>
    public Draws Hours { get; } = new(seed, 683);
}
