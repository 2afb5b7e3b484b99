using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Permits;

/// <summary>The share of a limited route that a holder has, and the share that it could use. Slots are concurrent
/// sends; rates are sends per second. The holder stays within the held values until it is granted more.</summary>
public readonly record struct PermitDemand(
    RouteKey Route, int HeldSlots, int HeldRate, int WantedSlots, int WantedRate)
{
    /// <summary>The maximum number of sends that are reported individually.</summary>
    public const int SendsMax = 8;

    /// <summary>The ages of the sends in the last <see cref="PermitTiming.RestMs"/>, in ms, newest first; at most
    /// <see cref="SendsMax"/>.</summary>
    public ReadOnlyMemory<int> SendAgesMs { get; init; }

    /// <summary>An upper bound of the number of sends in that time; 0 if there was none.</summary>
    public int SendCount { get; init; }
}

/// <summary>A node's periodic request to the system group to confirm its route table and renew its permits.</summary>
public sealed record PermitRequest
{
    /// <summary>The maximum number of routes in one request. The rest follow in the next request.</summary>
    public const int RoutesMax = 10_000;

    public required NodeId Node { get; init; }

    /// <summary>The random number that identifies the node's disk.</summary>
    public required ulong Incarnation { get; init; }

    /// <summary>A random number that identifies the process. A later process never inherits its permits.</summary>
    public required ulong Session { get; init; }

    /// <summary>Numbers the requests of the session, starting at 1.</summary>
    public required long Sequence { get; init; }

    /// <summary>The term of the newest response that the demands account for; 0 for none.</summary>
    public Term AdoptedTerm { get; init; }

    /// <summary>The number of that response; 0 for none.</summary>
    public long AdoptedNumber { get; init; }

    /// <summary>The highest feature level that the node can read.</summary>
    public FeatureLevel LevelMax { get; init; }

    public CommandNumber RouteRevision { get; init; }

    /// <summary>The demands that changed since the last request that got a response; at most one per route.</summary>
    public IReadOnlyList<PermitDemand> Demands { get; init; } = [];
}
