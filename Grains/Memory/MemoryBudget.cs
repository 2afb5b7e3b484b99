namespace TimeMachine.Grains.Memory;

/// <summary>Divides a node's memory limit among its parts.</summary>
/// <remarks>Each part gets its minimum, and a share of the limit above <see cref="MinimumMib"/>. The shares leave room
/// for garbage. See docs/capacity.md.</remarks>
public sealed class MemoryBudget
{
    private const int SmallestMib = 512;

    /// <summary>The smallest limit is enough for this many replicas.</summary>
    private const int IncludedReplicas = 128;

    private const int ReplicasPerMib = 4;

    /// <summary>The runtime's code, stacks and tables are outside the heap. The tables grow with the heap.</summary>
    private const int RuntimeMib = 160;

    private const int RuntimePercent = 4;

    private static readonly Dictionary<MemoryPart, (int MinMib, int Percent, int MaxMib)> Shares = new()
    {
        [MemoryPart.Cache] = (16, 25, 32_768),
        [MemoryPart.Memtables] = (48, 22, 512),
        [MemoryPart.Indexes] = (24, 7, int.MaxValue),
        [MemoryPart.Entries] = (16, 2, 256),
        [MemoryPart.Bodies] = (64, 5, 256),
        [MemoryPart.Requests] = (32, 4, 256),
        [MemoryPart.Responses] = (24, 2, 256),
        [MemoryPart.Timers] = (12, 4, 77),
        [MemoryPart.Claims] = (16, 3, 1_024),
        [MemoryPart.Pulls] = (8, 1, 256),
        [MemoryPart.Events] = (4, 3, 64),
        [MemoryPart.Snapshots] = (8, 2, 512),
        [MemoryPart.Tenants] = (24, 7, 2_048),
        [MemoryPart.History] = (4, 1, 256),
    };

    private readonly Dictionary<MemoryPart, long> _mibOf = [];

    /// <summary>Divides a limit.</summary>
    /// <param name="limit">The limit of the whole process.</param>
    /// <param name="replicaCount">The node's replicas.</param>
    /// <param name="setMib">The parts that have a setting, or null for each that is not set. A setting wins. The cache
    /// gives up the memory that it needs beyond the part's share.</param>
    public MemoryBudget(MemoryLimit limit, int replicaCount, IReadOnlyDictionary<MemoryPart, int?> setMib)
    {
        Limit = limit;
        MinimumMib = SmallestMib + (Math.Max(0, replicaCount - IncludedReplicas) / ReplicasPerMib);
        var spareMib = Math.Max(0, limit.Mib - MinimumMib);
        var excessMib = 0L;
        foreach (var (part, (minMib, percent, maxMib)) in Shares)
        {
            var shareMib = minMib + (spareMib * percent / 100);
            _mibOf[part] = setMib.GetValueOrDefault(part) ?? Math.Min(shareMib, maxMib);
            excessMib += _mibOf[part] - shareMib;
        }

        var yieldedMib = Math.Clamp(excessMib, 0, _mibOf[MemoryPart.Cache] - Shares[MemoryPart.Cache].MinMib);
        _mibOf[MemoryPart.Cache] -= yieldedMib;
        ExcessMib = Math.Max(0, excessMib - yieldedMib) + Math.Max(0, MinimumMib - limit.Mib);
        HeapBytes = (limit.Mib - RuntimeMib - (limit.Mib * RuntimePercent / 100) - _mibOf[MemoryPart.Cache]) << 20;
    }

    public MemoryLimit Limit { get; }

    /// <summary>The lowest limit with which this node can run.</summary>
    public int MinimumMib { get; }

    /// <summary>How much more memory the settings and replicas need than the limit has; usually 0.</summary>
    public long ExcessMib { get; }

    /// <summary>The size of the garbage-collected heap that keeps the process within its limit.</summary>
    public long HeapBytes { get; }

    /// <summary>The memory that the tenants and the indexes share.</summary>
    public long TenantAndIndexBytes => BytesOf(MemoryPart.Tenants) + BytesOf(MemoryPart.Indexes);

    public long BytesOf(MemoryPart part) => _mibOf[part] << 20;

    /// <summary>Returns the message for a limit that is too low; null if the limit is enough.</summary>
    /// <param name="hasData">A node that has received more replicas while it ran must be able to start again.</param>
    public string? Refuse(bool hasData) => Limit.Mib >= (hasData ? SmallestMib : MinimumMib)
        ? null
        : $"The node needs at least {MinimumMib} MiB of memory, but its limit is {Limit.Mib} MiB ({Limit.Source}). "
            + "Nothing was changed. Raise the limit, best to 2048 MiB. See docs/capacity.md.";
}
