using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Delivery;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Metrics;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>This node's sender, and the record of its recent attempts. Thread-safe.</summary>
internal sealed class LocalAttempts(LocalNode local, Senders senders, NodeMetrics metrics, TimeProvider time)
{
    private readonly RecentAttempts _recent = new(time);
    private readonly Departures _departures = new();

    /// <summary>Returns the sender for the node's host. It records each attempt.</summary>
    public IAttemptSender CreateSender() => new MeasuredSender(senders, metrics, _recent, time);

    /// <summary>Makes the sender obey the databases' rules for addresses.</summary>
    public void Follow(NodeHost host) => senders.Follow(host.Routes.Databases);

    /// <inheritdoc cref="RecentAttempts.Read"/>
    public NodeActivity Read(string database, int lastMinute)
    {
        NoteDepartures();
        return _recent.Read(database, lastMinute) with { Workers = metrics.Routes.Workers.Of(database) };
    }

    /// <summary>Notes processes that have left the cluster, because their attempts are missing from the record.
    /// </summary>
    public void NoteDepartures()
    {
        lock (_departures)
        {
            if (_departures.HasNew(local.Membership.CurrentSnapshot))
            {
                _recent.NoteDeparture();
            }
        }
    }
}
