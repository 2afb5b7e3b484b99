namespace TimeMachine.Grains.Interfaces;

/// <summary>A job to create or replace.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.job-spec")]
public sealed record JobSpec
{
    /// <summary>The id: 1 to 256 code points. If null, it is generated, or derived from the idempotency key.</summary>
    [Id(0)]
    public string? Id { get; init; }

    /// <summary>The trigger time, in ms since 1970: at most 100 years ahead. A past time is due at once. Set either
    /// this or <see cref="DelayMs"/>.</summary>
    [Id(1)]
    public long? TriggerTimeMs { get; init; }

    /// <summary>The delay from now, in ms: 0 to 100 years. Set either this or <see cref="TriggerTimeMs"/>.</summary>
    [Id(2)]
    public long? DelayMs { get; init; }

    /// <summary>The id of a route of the same database.</summary>
    [Id(3)]
    public required string Route { get; init; }

    /// <summary>The body of the webhook, delivered byte for byte: JSON in UTF-8, at most 256 KiB.</summary>
    [Id(4)]
    public ReadOnlyMemory<byte> Meta { get; init; }

    /// <summary>The delivery mode. Default: the mode of the route.</summary>
    [Id(5)]
    public Delivery Mode { get; init; }

    /// <summary>The job expires if it is not sent within this many ms after its trigger time; null for never.</summary>
    [Id(6)]
    public long? ExpireAfterMs { get; init; }

    /// <summary>Up to 8 tags by which searches and bulk operations find the job. A name has 1 to 64 ASCII letters,
    /// digits or <c>_ - . : /</c>. A value has 1 to 128 code points, and no comma or control character.</summary>
    [Id(7)]
    public IReadOnlyDictionary<string, string>? Tags { get; init; }

    /// <summary>The job's lane; null for none.</summary>
    [Id(8)]
    public LaneSpec? Lane { get; init; }
}
