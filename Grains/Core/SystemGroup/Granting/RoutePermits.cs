using System.Linq;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>The granter's state for one limited route.</summary>
internal sealed class RoutePermits(RouteKey key)
{
    private readonly List<(int Rate, MonoMs Until)> _resting = [];

    public RouteKey Key { get; } = key;

    /// <summary>The shares, ordered by holder.</summary>
    public List<PermitShare> Shares { get; } = [];

    public bool IsQueued { get; set; }

    /// <summary>The deadline of the next plan.</summary>
    public MonoMs PlanAt { get; set; } = new(long.MaxValue);

    public PermitShare ShareOf(PermitHolder holder)
    {
        var place = 0;
        while (place < Shares.Count && Shares[place].Holder.Order(holder) < 0)
        {
            place++;
        }

        if (place == Shares.Count || Shares[place].Holder != holder)
        {
            Shares.Insert(place, new PermitShare(this, holder));
            holder.Shares.Add(Shares[place]);
        }

        return Shares[place];
    }

    /// <summary>Returns the shares in the order in which they get free units: the smallest first, then the oldest.
    /// </summary>
    /// <remarks>Near the limit, units become free one at a time. In a fixed order, the first nodes would take each of
    /// them for their next job, and the last ones would wait for as long as the load lasts.</remarks>
    public List<PermitShare> ListNeediestFirst() =>
        [.. Shares.OrderBy(static share => (share.Record.Rate, share.Record.Slots, share.Since.Value))];

    /// <summary>Returns a limit without the slots that absent holders may still use for their requests or leases.
    /// </summary>
    /// <remarks>If those slots were divided too, a holder could keep spare slots while another waits for them.
    /// </remarks>
    public PermitAmount WithoutAbsentSlots(PermitAmount limit, MonoMs now)
    {
        var slots = limit.Slots;
        foreach (var share in Shares)
        {
            if (share.Holder.IsAway)
            {
                slots -= share.HeldAtMost(now).Slots;
            }
        }

        return new PermitAmount(Math.Max(0, slots), limit.Rate);
    }

    /// <summary>Starts the cooldown of a part of the rate that a holder has given up.</summary>
    public void Rest(int rate, MonoMs until) => _resting.Add((rate, until));

    /// <summary>Returns the rate that is cooling down: its last holder used it within the last second.</summary>
    public int RestingRate(MonoMs now)
    {
        var resting = 0;
        for (var i = _resting.Count - 1; i >= 0; i--)
        {
            if (now >= _resting[i].Until)
            {
                _resting.RemoveAt(i);
            }
            else
            {
                resting += _resting[i].Rate;
            }
        }

        return resting;
    }

    /// <summary>Returns when the next cooldown ends.</summary>
    public MonoMs NextRested()
    {
        var next = MonoMs.Never;
        foreach (var (_, until) in _resting)
        {
            next = MonoMs.Min(next, until);
        }

        return next;
    }

    /// <summary>Returns the part of a limit that is in no holder's record.</summary>
    public PermitAmount Unrecorded(PermitAmount limit)
    {
        var left = limit;
        foreach (var share in Shares)
        {
            left -= share.Record;
        }

        return left.AtLeast(default);
    }

    /// <summary>Offers no slots while the holders could exceed the limit. That happens when a node inherits leases:
    /// their earlier leader still has a share for them, and must not use it for other jobs.</summary>
    public void WithdrawSlotsAbove(int limit, MonoMs now)
    {
        var count = 0L;
        foreach (var share in Shares)
        {
            count += Math.Max(share.HeldAtMost(now).Slots, Math.Min(share.Target.Slots, share.Applied.Slots));
        }

        if (count > limit)
        {
            Shares.ForEach(static share => share.Target = new PermitAmount(0, share.Target.Rate));
        }
    }
}
