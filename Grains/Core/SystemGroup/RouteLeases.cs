using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>What a granter knows of one limited route.</summary>
internal sealed class RouteLeases(RouteKey key)
{
    private readonly List<(int Rate, MonoMs Until)> _resting = [];

    public RouteKey Key { get; } = key;

    /// <summary>The shares, ordered by holder.</summary>
    public List<LeaseShare> Shares { get; } = [];

    /// <summary>Whether it waits for a plan.</summary>
    public bool IsQueued { get; set; }

    /// <summary>When it is planned again at the latest.</summary>
    public MonoMs PlanAt { get; set; } = new(long.MaxValue);

    /// <summary>Whether nothing is known that could not be known anew.</summary>
    public bool IsEmpty => Shares.Count == 0 && _resting.Count == 0;

    /// <summary>Finds or makes the share of a holder.</summary>
    public LeaseShare ShareOf(LeaseHolder holder)
    {
        var place = 0;
        while (place < Shares.Count && Shares[place].Holder.Order(holder) < 0)
        {
            place++;
        }

        if (place == Shares.Count || Shares[place].Holder != holder)
        {
            Shares.Insert(place, new LeaseShare(this, holder));
            holder.Shares.Add(Shares[place]);
        }

        return Shares[place];
    }

    /// <summary>A part of the rate left a holder.</summary>
    public void Rest(int rate, MonoMs until) => _resting.Add((rate, until));

    /// <summary>The part of the rate that left a holder less than a full second after its last send.</summary>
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

    /// <summary>When a part of the rate may be used again.</summary>
    public MonoMs NextRested()
    {
        var next = MonoMs.Never;
        foreach (var (_, until) in _resting)
        {
            next = until < next ? until : next;
        }

        return next;
    }
}
