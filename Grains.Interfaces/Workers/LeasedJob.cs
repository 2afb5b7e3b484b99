namespace TimeMachine.Grains.Interfaces;

/// <summary>A due job with its lease.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.leased-job")]
public sealed record LeasedJob
{
    /// <summary>An opaque text that identifies this attempt in an extend or a settle.</summary>
    [Id(0)]
    public required string Lease { get; init; }

    /// <summary>The job's collection.</summary>
    [Id(1)]
    public required string Collection { get; init; }

    /// <summary>The job's id.</summary>
    [Id(2)]
    public required string Id { get; init; }

    /// <summary>The same for all attempts of one version of a job, and different for any other job.</summary>
    [Id(3)]
    public required string WebhookId { get; init; }

    /// <summary>The number of the attempt, from 1.</summary>
    [Id(4)]
    public int Attempt { get; init; }

    /// <summary>Of two attempts of a job, the later one has the higher number.</summary>
    [Id(5)]
    public long Fence { get; init; }

    /// <summary>The trigger time, in ms since 1970.</summary>
    [Id(6)]
    public long TriggerTimeMs { get; init; }

    /// <summary>The length of the first lease, in ms from now.</summary>
    [Id(7)]
    public int LeaseMs { get; init; }

    /// <summary>How long the attempt may take, in ms; <see cref="int.MaxValue"/> for no limit.</summary>
    [Id(8)]
    public int TimeoutMs { get; init; }

    /// <summary>The job's data: JSON in UTF-8.</summary>
    [Id(9)]
    public ReadOnlyMemory<byte> Meta { get; init; }

    /// <summary>The id of the schedule that created the job; null for other jobs.</summary>
    [Id(10)]
    public string? Schedule { get; init; }

    /// <summary>For the job of a schedule, the time that it stands for, in ms since 1970.</summary>
    [Id(11)]
    public long? NominalTimeMs { get; init; }

    /// <summary>The W3C trace of the request that created the job; null for none.</summary>
    [Id(12)]
    public string? TraceParent { get; init; }

    /// <summary>The W3C <c>tracestate</c> of that trace; null for none.</summary>
    [Id(13)]
    public string? TraceState { get; init; }

    /// <summary>The JSON value that an earlier attempt has last reported; null for none.</summary>
    [Id(14)]
    public string? Progress { get; init; }

    /// <summary>Counts the latest attempts in a row whose leases have lapsed.</summary>
    [Id(15)]
    public int LapseCount { get; init; }

    /// <summary>The job's tags; null if it has none.</summary>
    [Id(16)]
    public IReadOnlyDictionary<string, string>? Tags { get; init; }

    /// <summary>Whether the job may kill its workers. A process should run only one such job at a time.</summary>
    [Id(17)]
    public bool IsSuspect { get; init; }
}
