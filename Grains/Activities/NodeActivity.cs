namespace TimeMachine.Grains.Activities;

/// <summary>The attempts that one node has made for one database in an hour.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.node-activity")]
internal sealed record NodeActivity
{
    /// <summary>The succeeded attempts of each minute, oldest first.</summary>
    [Id(0)]
    public int[] SucceededCounts { get; init; } = new int[AttemptHour.Minutes];

    [Id(1)]
    public int[] FailedCounts { get; init; } = new int[AttemptHour.Minutes];

    [Id(2)]
    public TimeHistogram Lateness { get; init; } = new();

    /// <summary>The attempts by the id of their route.</summary>
    [Id(3)]
    public Dictionary<string, AttemptSum> Routes { get; init; } = [];

    /// <summary>The ids of the routes that this node holds.</summary>
    [Id(4)]
    public List<string> Held { get; init; } = [];

    /// <summary>Whether this node knows that attempts of the hour may be missing, here or on a node that has left.
    /// </summary>
    [Id(5)]
    public bool HasLosses { get; init; }

    /// <summary>The workers that have called this node, by the id of their route.</summary>
    [Id(6)]
    public Dictionary<string, List<string>>? Workers { get; init; }

    /// <summary>The jobs that have expired while this node led their vnodes.</summary>
    [Id(7)]
    public long ExpiredCount { get; init; }

    /// <summary>Those of the <see cref="Workers"/> that have no room for a job. Older versions send null.</summary>
    [Id(8)]
    public Dictionary<string, List<string>>? BusyWorkers { get; init; }
}
