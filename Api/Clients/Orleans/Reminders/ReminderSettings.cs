namespace TimeMachine.Orleans;

/// <summary>The settings of the provider of reminders. Give all silos of a service the same ones.</summary>
public sealed class ReminderSettings
{
    /// <summary>The pull route of the ticks. Give each service in a database its own. Default: <c>reminders</c>.
    /// </summary>
    public string Route { get; set; } = "reminders";

    /// <summary>An earlier value of <see cref="Route"/>, whose ticks the silo also takes. A reminder keeps its route
    /// until its grain registers it again. Default: none.</summary>
    public string? FormerRoute { get; set; }

    /// <summary>Whether new reminders go to Orleans' reminder table, as an export requires. Default: false.</summary>
    public bool PrefersOrleansTable { get; set; }

    /// <summary>The settings of the worker. Default: 10,000 slots.</summary>
    public WorkerOptions? Worker { get; set; }
}
