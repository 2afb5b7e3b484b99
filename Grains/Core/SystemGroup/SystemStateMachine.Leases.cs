using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routes;

namespace TimeMachine.Core.SystemGroup;

public sealed partial class SystemStateMachine
{
    /// <summary>Applies reductions before raises, so that one command can move a slot between holders. The granter
    /// never exceeds a limit, but a raise that would exceed one is ignored all the same.</summary>
    private JobAnswer GrantLeases(SystemCommand command)
    {
        foreach (var change in command.Leases)
        {
            if (Routes.TryGet(change.Route, out var route))
            {
                Grant(route, change, mayRaise: false);
            }
        }

        foreach (var change in command.Leases)
        {
            if (Routes.TryGet(change.Route, out var route))
            {
                Grant(route, change, mayRaise: true);
            }
        }

        Leases.OnGranted(command.Grant);
        return new JobAnswer(ErrorCode.None);
    }

    private void Grant(Route route, LeaseChange change, bool mayRaise)
    {
        var slotsOfOthers = 0L;
        var rateOfOthers = 0L;
        var own = default(LeaseRecord);
        foreach (var record in Leases.Of(route.Key))
        {
            var isOwn = record.Node == change.Node && record.Session == change.Session;
            own = isOwn ? record : own;
            slotsOfOthers += isOwn ? 0 : record.Slots;
            rateOfOthers += isOwn ? 0 : record.Rate;
        }

        // Check the two limits separately. After a limit was lowered, the sum of the records may exceed it. The sum can
        // only fall if a change that lowers one value and raises the other applies at least the reduction.
        var slots = Allowed(change.Slots, own.Slots, mayRaise ? slotsOfOthers : int.MaxValue, route.Concurrency);
        var rate = Allowed(change.Rate, own.Rate, mayRaise ? rateOfOthers : int.MaxValue, route.RatePerSecond);
        if (slots != own.Slots || rate != own.Rate)
        {
            var timeoutMs = Math.Max(own.TimeoutMs, route.TimeoutMs);
            Write(route.Key, new LeaseRecord(change.Node, change.Session, slots, rate, timeoutMs));
        }
    }

    private static int Allowed(int wanted, int own, long ofOthers, int limit) =>
        wanted > own && wanted + ofOthers > limit ? own : wanted;

    /// <summary>An attempt keeps the timeout of its claim, so each record keeps the longest timeout so far.</summary>
    private void OnTimeout(Route route)
    {
        foreach (var record in Leases.Of(route.Key))
        {
            if (record.TimeoutMs < route.TimeoutMs)
            {
                Write(route.Key, record with { TimeoutMs = route.TimeoutMs });
            }
        }
    }

    private void DropLeases(RouteKey route)
    {
        foreach (var record in Leases.Of(route))
        {
            _rows.Delete(_rows.LeaseKeyOf(route, record.Node, record.Session));
        }

        Leases.Drop(route);
    }

    private void Write(RouteKey route, LeaseRecord record)
    {
        Leases.Put(route, record);
        var key = _rows.LeaseKeyOf(route, record.Node, record.Session);
        if (record.Slots == 0 && record.Rate == 0)
        {
            _rows.Delete(key);
            return;
        }

        _rows.Value.Clear();
        _rows.Value.VarInt(record.Slots);
        _rows.Value.VarInt(record.Rate);
        _rows.Value.VarInt(record.TimeoutMs);
        _rows.Put(key);
    }
}
