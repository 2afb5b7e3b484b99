using Microsoft.Extensions.Logging;
using TimeMachine.Core.Catalog;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Memory;
using TimeMachine.Grains.Metrics;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>This node's sender, and the record of its recent attempts. Thread-safe.</summary>
internal sealed class LocalAttempts(
    LocalNode local,
    LocalSenders senders,
    NodeMetrics metrics,
    RecentAttempts recent,
    RouteWatch routes,
    MemoryBudget memory,
    TimeProvider time,
    ILogger<LocalAttempts> log)
{
    private readonly Lock _gate = new();

    /// <summary>The nodes that are in the cluster, or were removed from it and are still running.</summary>
    private readonly HashSet<NodeId> _senders = [];

    /// <summary>Returns the sender for the node's host. It records each attempt.</summary>
    public IAttemptSender CreateSender(DatabaseTable databases) =>
        new MeasuredSender(senders.Open(databases), metrics, recent, time, log);

    /// <inheritdoc cref="RecentAttempts.Read(string, int)"/>
    public NodeActivity Read(string database, int lastMinute)
    {
        NoteDepartures();
        return recent.Read(database, lastMinute) with
        {
            Workers = metrics.Routes.Workers.Of(database),
            BusyWorkers = metrics.Routes.Workers.BusyOf(database),
        };
    }

    public NodeHistory Read(HistoryQuery query, NodeHost host)
    {
        NoteDepartures();
        routes.NoteChanges(host.Routes);
        return recent.Read(query);
    }

    /// <summary>Adds the events since the last sample to the histories.</summary>
    public void Note(NodeHost host, NodeFigures figures, bool isReady)
    {
        if (isReady)
        {
            routes.Begin(host.Routes);
        }

        recent.Limit(memory.BytesOf(MemoryPart.History) + figures.Memory.SpareBytes);
        NoteDepartures();
        routes.NoteChanges(host.Routes);
        routes.NoteHolds(figures.AllHeld);
        metrics.Routes.Workers.Expire();
    }

    /// <summary>Notes removed nodes that have stopped, because they take their attempts with them.</summary>
    private void NoteDepartures()
    {
        lock (_gate)
        {
            foreach (var node in local.Plan?.Nodes ?? [])
            {
                var id = new NodeId(node.Id);
                if (node.IsIn)
                {
                    _senders.Add(id);
                }
                else if (local.NameOfActive(id) is null && _senders.Remove(id))
                {
                    recent.NoteDeparture();
                }
            }
        }
    }
}
