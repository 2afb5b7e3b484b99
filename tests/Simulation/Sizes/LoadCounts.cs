namespace TimeMachine.Simulation.Sizes;

/// <summary>What a steady load costs a cluster. An operation is a create, a move, a cancel or a webhook.</summary>
public sealed record LoadCounts
{
    private const int WarmUpMsMax = 3_000;

    /// <summary>The operations that are completed in a second.</summary>
    public required double OperationsPerSecond { get; init; }

    /// <summary>The webhooks among them.</summary>
    public required double WebhooksPerSecond { get; init; }

    /// <summary>The 99th percentile of their lateness, in virtual time.</summary>
    public required long LatenessMs { get; init; }

    /// <summary>The messages of all nodes for each operation.</summary>
    public required double Messages { get; init; }

    /// <summary>The bytes of those messages.</summary>
    public required double Bytes { get; init; }

    /// <summary>The syncs of all logs for each operation.</summary>
    public required double Syncs { get; init; }

    /// <summary>The turns of all nodes for each operation.</summary>
    public required double Turns { get; init; }

    /// <summary>The busiest node's count of sent and received messages, divided by the mean count.</summary>
    public required double Busiest { get; init; }

    /// <summary>The requests and responses of the system group in a second. Its leader handles all of them.</summary>
    public required double SystemPerSecond { get; init; }

    /// <summary>Simulates a load, and counts for the given time after a warm-up.</summary>
    /// <exception cref="InvalidOperationException">The cluster has broken a rule, or refused a request.</exception>
    public static LoadCounts Of(LoadShape shape, int milliseconds)
    {
        ArgumentNullException.ThrowIfNull(shape);
        var cluster = new SizedCluster(shape.NodeCount, shape.VNodeCount);
        cluster.Form();
        var load = new TimerLoad(cluster, shape);
        load.Begin();
        cluster.RunFor(Math.Min(3 * milliseconds, WarmUpMsMax));

        var traffic = cluster.Traffic;
        var sends = cluster.Observer.Recipients.Sends;
        var changesBefore = load.ChangeCount;
        var webhooksBefore = sends.Count;
        traffic.Clear();
        cluster.RunFor(milliseconds);

        var seconds = milliseconds / 1_000.0;
        var lateness = sends.Skip(webhooksBefore).Select(load.LatenessMsOf).Order().ToList();
        double operations = load.ChangeCount - changesBefore + lateness.Count;
        var byNode = traffic.Messages.Keys.SelectMany(static message => new[] { message.From, message.To })
            .CountBy(static node => node).Select(static node => node.Value).ToList();
        return new LoadCounts
        {
            OperationsPerSecond = operations / seconds,
            WebhooksPerSecond = lateness.Count / seconds,
            LatenessMs = lateness[lateness.Count * 99 / 100],
            Messages = traffic.Messages.Count / operations,
            Bytes = traffic.Messages.Values.Sum() / operations,
            Syncs = traffic.SyncCount / operations,
            Turns = traffic.TurnCount / operations,
            Busiest = byNode.Max() / byNode.Average(),
            SystemPerSecond = traffic.SystemCount / seconds,
        };
    }
}
