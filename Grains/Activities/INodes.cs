namespace TimeMachine.Grains.Activities;

/// <summary>Reads what the nodes keep in memory. Thread-safe. The test server has its own implementation.</summary>
internal interface INodes
{
    /// <summary>Reads a database's attempts in the hour that ends with a minute since 1970.</summary>
    /// <returns>One item for each node; null for a node that did not respond.</returns>
    public Task<NodeActivity?[]> ReadActivityAsync(string database, int lastMinute);

    /// <returns>One item for each node; null for a node that did not respond.</returns>
    public Task<NodeHistory?[]> ReadHistoryAsync(HistoryQuery query);

    /// <returns>One item for each node; null for a node that did not respond.</returns>
    public Task<WorkerReport?[]> ReadWorkersAsync(string database);

    /// <summary>Asks all nodes for recent changes, and returns an item for each replica that responded.</summary>
    public Task<VNodeChanges[]> ReadChangesAsync(ChangeQuery query);
}
