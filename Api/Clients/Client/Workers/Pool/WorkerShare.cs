namespace TimeMachine.Client;

/// <summary>The parts that a worker shares with the others of its application. Each is null if it has none.</summary>
internal sealed record WorkerShare(RouteWatcher? Watcher = null, HandlerSlots? Slots = null, Outages? Outages = null)
{
    /// <summary>Such a worker has a watcher only because a watch can wait longer than a pull.</summary>
    public bool IsAlone => Outages is null;
}
