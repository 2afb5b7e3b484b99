using TimeMachine.Core.Catalog;
using TimeMachine.Core.Peers;
using TimeMachine.Core.Permits;

namespace TimeMachine.Core.Triggering;

/// <summary>The settings, the time and the other inputs that all parts of a <see cref="TriggerEngine"/> read.</summary>
internal sealed class TriggerContext(
    TriggerOptions options, ulong seed, RouteTable routes, RouteGate gate, DueClock clock, PeerView peers)
{
    private SplitMix64 _draws = new(seed);
    private long _lastId;

    public TriggerOptions Options => options;

    public RouteTable Routes => routes;

    public RecipientResponses Responses { get; } = new(routes);

    public RouteGate Gate => gate;

    public DueClock Clock => clock;

    public PeerView Peers => peers;

    public TriggerCounters Counters { get; } = new();

    public ref SplitMix64 Draws => ref _draws;

    public MonoMs Now { get; set; }

    /// <summary>The most advanced due clock of the groups that the node leads. If none is valid, an estimate.
    /// </summary>
    public UnixMs DueNow { get; set; }

    /// <summary>The number of groups that the node leads.</summary>
    public int LedCount { get; set; }

    /// <summary>Whether another turn must follow at once.</summary>
    public bool HasNews { get; set; }

    /// <summary>Returns a new positive number, to identify a scan or a proposal, or to order equal timers.</summary>
    public long NextId() => ++_lastId;
}
