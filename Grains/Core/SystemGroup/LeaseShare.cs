using TimeMachine.Core.Routes;

namespace TimeMachine.Core.SystemGroup;

/// <summary>What a granter knows of one holder's share of one route.</summary>
/// <remarks>
/// A holder has at most what it said last, or more if a response that it has not yet adopted told it more. It says in
/// its next request whatever it holds more or less, so once it has adopted the last response, what it said is exact.
/// </remarks>
internal sealed class LeaseShare(RouteLeases route, LeaseHolder holder)
{
    /// <summary>No response carries what the share was set to.</summary>
    private const long Never = long.MaxValue;

    private LeaseAmount _most;
    private MonoMs _olderOverAt;
    private MonoMs[] _sentAt = [];

    public RouteLeases Route { get; } = route;

    public LeaseHolder Holder { get; } = holder;

    /// <summary>What the holder held when it spoke of the route last.</summary>
    public LeaseAmount Said { get; private set; }

    /// <summary>What it wanted then.</summary>
    public LeaseAmount Wanted { get; private set; }

    /// <summary>What the last response that names the route gave it.</summary>
    public LeaseAmount Told { get; private set; }

    /// <summary>The number of the first response that did.</summary>
    public long ToldIn { get; private set; }

    /// <summary>What it is to have.</summary>
    public LeaseAmount Target { get; set; }

    /// <summary>The applied record.</summary>
    public LeaseAmount Applied { get; set; }

    /// <summary>The applied record, or a lower one that is proposed.</summary>
    public LeaseAmount Record { get; set; }

    /// <summary>The longest timeout of the holder's requests, in ms.</summary>
    public int TimeoutMs { get; set; }

    /// <summary>What it may be told now: never more than its applied record, nor than a lower one on its way.</summary>
    public LeaseAmount Offer => Target.AtMost(Record);

    /// <summary>Since when it waits, or until when it may keep what others wait for.</summary>
    public MonoMs Since { get; set; }

    /// <summary>Whether the next response to the holder names the route.</summary>
    public bool IsOpen { get; set; }

    /// <summary>Whether it stands in <see cref="LeaseHolder.Open"/>.</summary>
    public bool IsListed { get; set; }

    /// <summary>Whether what it said accounts for what it was told.</summary>
    public bool IsSettled => Holder.Adopted >= ToldIn;

    /// <summary>A predecessor's grant: all of its record, which no response of this term took back.</summary>
    public void Inherit(LeaseAmount record, MonoMs overAt)
    {
        (Said, Wanted, Told, _most) = (record, record, record, record);
        (Applied, Record) = (record, record);
        ToldIn = 1;
        _olderOverAt = overAt;
    }

    /// <summary>Takes in what the holder says.</summary>
    public void Say(in LeaseDemand demand, MonoMs now)
    {
        var wanted = new LeaseAmount(demand.WantedSlots, demand.WantedRate);
        Since = Wanted.IsNone && !wanted.IsNone && Applied.IsNone ? now : Since;
        Said = new LeaseAmount(demand.HeldSlots, demand.HeldRate);
        Wanted = wanted;
        _sentAt = Array.ConvertAll(demand.SendAgesMs.ToArray(), age => now - age);
    }

    /// <summary>A response with this number gives the holder what is offered now.</summary>
    public void Tell(long number, MonoMs answeredAt)
    {
        var offer = Offer;
        if (offer == Told && !IsSettled && ToldIn != Never)
        {
            return;
        }

        Set(offer, number, answeredAt);
    }

    /// <summary>The holder's lease is over: it has no share until it is told of one.</summary>
    public void Lapse(MonoMs answeredAt) => Set(default, Never, answeredAt);

    /// <summary>The most that the holder may have now, with its requests under way.</summary>
    public LeaseAmount Most(MonoMs now)
    {
        if (IsSettled)
        {
            return Said;
        }

        var most = Said.AtLeast(_most);
        var slots = now >= RequestsOverAt ? Told.Slots : most.Slots;
        var rate = now >= _olderOverAt ? Told.Rate : most.Rate;
        return new LeaseAmount(slots, rate);
    }

    /// <summary>When <see cref="Most"/> falls if nothing is heard of the holder.</summary>
    public MonoMs NextFall(MonoMs now)
    {
        if (IsSettled)
        {
            return MonoMs.Never;
        }

        var next = now < _olderOverAt ? _olderOverAt : RequestsOverAt;
        return now < next ? next : MonoMs.Never;
    }

    /// <summary>When it used the share last, as far as is known.</summary>
    public MonoMs UsedAt => _sentAt.Length == 0 || _sentAt[0] < RaisedAt ? RaisedAt : _sentAt[0];

    /// <summary>When it was given more last.</summary>
    public MonoMs RaisedAt { get; set; }

    /// <summary>How many of its units rest or are at work: another holder could not use them yet.</summary>
    public int BusyRate(MonoMs now)
    {
        var count = 0;
        foreach (var sentAt in _sentAt)
        {
            count += now - sentAt < LeaseTiming.RestMs ? 1 : 0;
        }

        return count;
    }

    /// <summary>Lets rest what nobody may use for a while when the record's rate is lowered: a part for each send of
    /// the last second that the rest of the share does not account for.</summary>
    public void RestOf(int before, int after)
    {
        var isKnown = IsSettled || Said.AtLeast(_most).Rate <= after;
        var isListed = isKnown && _sentAt.Length < LeaseDemand.SendsMax;
        if (!isListed)
        {
            var lastAt = isKnown ? _sentAt[0] : _olderOverAt;
            Route.Rest(before - after, lastAt + LeaseTiming.RestMs);
            return;
        }

        for (var i = after; i < _sentAt.Length && i < before; i++)
        {
            Route.Rest(1, _sentAt[i] + LeaseTiming.RestMs);
        }

        if (after > LeaseDemand.SendsMax && _sentAt.Length > 0)
        {
            // Such a holder keeps to its pace, and counts no sends. Those that followed each other at the faster pace
            // of before leave room for so many more in their second.
            var intervals = _sentAt.Length - 1;
            var extra = ((intervals * (before - after)) + before - 1) / before;
            Route.Rest(extra, _sentAt[0] + LeaseTiming.RestMs);
        }
    }

    /// <summary>When requests begun under earlier, larger shares are surely over.</summary>
    private MonoMs RequestsOverAt =>
        _olderOverAt + LeaseTiming.Waited(LeaseTiming.SendWithinMs + TimeoutMs);

    private void Set(LeaseAmount told, long number, MonoMs answeredAt)
    {
        _most = IsSettled ? told : told.AtLeast(_most);
        Told = told;
        ToldIn = number;
        _olderOverAt = answeredAt + LeaseTiming.Waited(LeaseTiming.LeaseMs);
    }
}
