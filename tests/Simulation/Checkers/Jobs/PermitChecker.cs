using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Simulation.Checkers.Jobs;

/// <summary>The records of permits as the first replica applied them, and what of a rate rests.</summary>
/// <param name="violations">Where complaints go.</param>
public sealed class PermitChecker(ViolationLog violations)
{
    /// <summary>A part of a rate that left a holder may be used again so long after the holder's last send.</summary>
    private const long RestUs = 1_000_000;

    /// <summary>A grant may have been decided so long ago, by the limit of then.</summary>
    private const long DecidedUs = 5_000_000;

    private readonly Dictionary<(RouteKey Route, NodeId Node, ulong Session), PermitRecord> _records = [];
    private readonly Dictionary<RouteKey, (int Limit, int Before, long UntilUs)> _limits = [];
    private readonly Dictionary<RouteKey, List<(int Rate, long SentUs)>> _resting = [];
    private readonly Dictionary<(RouteKey Route, NodeId Node), List<long>> _sentUs = [];

    /// <summary>The newest record of a holder; nothing if it has none.</summary>
    public PermitRecord RecordOf(RouteKey route, NodeId node, ulong session) =>
        _records.GetValueOrDefault((route, node, session));

    /// <summary>A node sends to a route.</summary>
    public void Sent(RouteKey route, NodeId node) => RecentOf(route, node).Add(violations.NowUs);

    /// <summary>A change of a record was applied for the first time anywhere.</summary>
    /// <param name="machine">The state behind it.</param>
    /// <param name="change">The change.</param>
    /// <param name="record">What the record is now.</param>
    /// <returns>Whether slots were taken away.</returns>
    public bool Granted(SystemStateMachine machine, in PermitChange change, in PermitRecord record)
    {
        ArgumentNullException.ThrowIfNull(machine);
        var before = RecordOf(change.Route, change.Node, change.Session);
        _records[(change.Route, change.Node, change.Session)] = record;
        if (!_resting.TryGetValue(change.Route, out var resting))
        {
            _resting[change.Route] = resting = [];
        }

        if (record.Rate < before.Rate)
        {
            var recent = RecentOf(change.Route, change.Node);
            var rests = recent.SkipLast(record.Rate).TakeLast(before.Rate - record.Rate);
            resting.AddRange(rests.Select(sentUs => (1, sentUs)));
        }

        resting.RemoveAll(part => violations.NowUs - part.SentUs >= RestUs);
        var limit = LimitOf(change.Route, machine.Routes.TryGet(change.Route, out var route) ? route.RatePerSecond : 0);

        // The granter's own record of the resting rate has no holder. This checker derives that rate from the sends.
        var held = machine.Permits.Of(change.Route).Where(static permit => permit.Node != NodeId.None);
        var used = held.Sum(permit => permit.Rate) + resting.Sum(part => part.Rate);
        if (record.Rate > before.Rate && used > limit)
        {
            violations.Add("permit-rest", $"{change.Route}: {used} a second are held or rest, limit {limit}");
        }

        return record.Slots < before.Slots;
    }

    private List<long> RecentOf(RouteKey route, NodeId node)
    {
        if (!_sentUs.TryGetValue((route, node), out var recent))
        {
            _sentUs[(route, node)] = recent = [];
        }

        recent.RemoveAll(sentUs => violations.NowUs - sentUs >= RestUs);
        return recent;
    }

    /// <summary>The limit in force, or the higher one of a moment ago.</summary>
    private int LimitOf(RouteKey route, int limit)
    {
        var known = _limits.GetValueOrDefault(route);
        if (limit != known.Limit)
        {
            _limits[route] = known = (limit, known.Limit, violations.NowUs + DecidedUs);
        }

        return violations.NowUs < known.UntilUs ? Math.Max(limit, known.Before) : limit;
    }
}
