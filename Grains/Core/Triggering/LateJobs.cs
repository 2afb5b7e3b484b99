using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering.Due;

namespace TimeMachine.Core.Triggering;

/// <summary>The due jobs that a node has not sent yet, by reason. A job counts once it is a second late.</summary>
public sealed class LateJobs
{
    /// <summary>A job counts as late once it has been due for this time, in ms.</summary>
    internal const int LateAfterMs = 1_000;

    private const int HeldMax = 1_000;
    private readonly Figure[] _figures = new Figure[(int)LateReason.ZoneUnknown + 1];
    private readonly List<HeldRoute> _held = [];
    private readonly Dictionary<RouteKey, RouteLag> _byRoute = [];

    /// <summary>The routes that have due jobs, including jobs that are less than a second late.</summary>
    public IReadOnlyDictionary<RouteKey, RouteLag> ByRoute => _byRoute;

    /// <summary>The number of held routes, including those that <see cref="Held"/> omits.</summary>
    public int HeldRoutes { get; private set; }

    /// <summary>The held routes; at most the first 1,000.</summary>
    public IReadOnlyList<HeldRoute> Held => _held;

    /// <summary>The number of jobs that are late for a reason. Jobs that were spilled before this node led their vnode
    /// count as one job per route and vnode.</summary>
    public long CountOf(LateReason reason) => _figures[(int)reason].Count;

    /// <summary>The lateness of the oldest job that is late for a reason, in ms; 0 if there is none.</summary>
    public long OldestMsOf(LateReason reason) => _figures[(int)reason].OldestMs;

    /// <summary><see cref="DelayMs"/> if that makes a job late; otherwise 0.</summary>
    public long OldestOfNodeMs => DelayMs >= LateAfterMs ? DelayMs : 0;

    /// <summary>The longest time for which this node has delayed a job that still waits for it, in ms.</summary>
    public long DelayMs { get; private set; }

    internal static bool IsOfNode(LateReason reason) =>
        reason is LateReason.None or LateReason.Log or LateReason.Clock or LateReason.RoutesUnconfirmed;

    internal void AddHeld(in HeldRoute route)
    {
        HeldRoutes++;
        if (_held.Count < HeldMax)
        {
            _held.Add(route);
        }
    }

    internal void Add(RouteKey route, LateReason reason, long count, long lateMs, long delayMsMax)
    {
        Add(reason, count, lateMs, delayMsMax);
        if (lateMs >= 0 && count > 0)
        {
            _byRoute[route] = _byRoute.GetValueOrDefault(route).Plus(new RouteLag(count, lateMs));
        }
    }

    internal void Add(LateReason reason, long count, long lateMs, long delayMsMax = long.MaxValue)
    {
        if (count > 0 && IsOfNode(reason))
        {
            DelayMs = Math.Max(DelayMs, Math.Min(lateMs, delayMsMax));
        }

        if (lateMs >= LateAfterMs && count > 0)
        {
            var known = _figures[(int)reason];
            _figures[(int)reason] = new Figure(known.Count + count, Math.Max(known.OldestMs, lateMs));
        }
    }

    private readonly record struct Figure(long Count, long OldestMs);
}
