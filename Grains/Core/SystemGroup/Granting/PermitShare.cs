using TimeMachine.Core.Permits;

namespace TimeMachine.Core.SystemGroup;

/// <summary>The granter's state for one holder's share of one route.</summary>
/// <remarks>A holder has at most what it last reported, or more if a response that it has not yet confirmed granted
/// more. It reports every change in its next request, so its report is exact once it has adopted the last
/// response.</remarks>
internal sealed class PermitShare(RoutePermits route, PermitHolder holder)
{
    // An example. A route allows 8 concurrent attempts, with a timeout of 10 s. Node A holds all 8 slots, and its
    // permit was last renewed at time 0. Now node B asks for 4. This is A's share:
    //
    //                                                 Target  Announced  Reported  HeldAtMost  Record
    // 1. Before B asks.                                  8        8         8          8         8
    // 2. Response 7 tells A to keep only 4.              4        4         8          8         8
    // 3. A confirms response 7; 6 attempts still run.    4        4         6          6         6
    // 4. A reports that two more have ended.             4        4         4          4         4
    //
    // B gets only the slots that A's record gives up: two in step 3, and two in step 4. It gets none in step 2, because
    // response 7 may be lost. A would then still use 8 slots, and the recipient would see 12 attempts.
    //
    // If A is silent after step 2, only time lowers the bound. Each wait includes 3 % for the drift of clocks:
    // - At 1,030 ms, A's permit has ended, so A claims no more jobs. A share of a rate would begin its cooldown now.
    // - At 12,360 ms, A's last claim has had 1 s to be sent and 10 s to time out. All 8 slots are free.

    /// <summary>The value of <see cref="AnnouncedIn"/> while no response carries the current share.</summary>
    private const long Never = long.MaxValue;

    /// <summary>The largest amount announced since the share was last settled. The holder may be using it.</summary>
    private PermitAmount _largestUnconfirmed;

    /// <summary>When the permit ends that the holder had before the last announcement.</summary>
    private MonoMs _earlierPermitEndsAt;

    /// <summary>The times of the holder's recent sends, newest first.</summary>
    private MonoMs[] _sentAt = [];

    /// <inheritdoc cref="PermitDemand.SendCount"/>
    private int _sendCount;

    public RoutePermits Route { get; } = route;

    public PermitHolder Holder { get; } = holder;

    /// <summary>The amount that the holder last reported as held.</summary>
    public PermitAmount Reported { get; private set; }

    /// <summary>The amount that the holder last asked for.</summary>
    public PermitAmount Wanted { get; private set; }

    /// <summary>The amount in the last response that named the route.</summary>
    public PermitAmount Announced { get; private set; }

    /// <summary>The number of the first response that carried that amount.</summary>
    public long AnnouncedIn { get; private set; }

    /// <summary>The holder's fair part of the route's limit.</summary>
    public PermitAmount Target { get; set; }

    /// <summary>The holder's record in the system group's applied state.</summary>
    public PermitAmount Applied { get; set; }

    /// <summary>The applied record, or a lower one that is proposed.</summary>
    public PermitAmount Record { get; set; }

    /// <summary>The longest timeout of the holder's requests, in ms.</summary>
    public int TimeoutMs { get; set; }

    /// <summary>The amount that may be announced now: never above the applied or the proposed record.</summary>
    public PermitAmount Offer => Target.AtMost(Record);

    /// <summary>Without a share: when the wait began. With a share: when the holder's turn ends.</summary>
    public MonoMs Since { get; set; }

    /// <summary>Whether the next response to the holder names the route.</summary>
    public bool IsOpen { get; set; }

    /// <summary>Whether it is in <see cref="PermitHolder.Open"/>.</summary>
    public bool IsListed { get; set; }

    /// <summary>Whether the holder's last report accounts for the last announced amount.</summary>
    public bool IsSettled => Holder.Adopted >= AnnouncedIn;

    /// <summary>Assumes that the holder has its whole record, as granted by an earlier leader.</summary>
    public void Inherit(PermitAmount record, MonoMs permitEndsAt)
    {
        Reported = record;
        Wanted = record;
        Announced = record;
        _largestUnconfirmed = record;
        Applied = record;
        Record = record;
        AnnouncedIn = 1;
        _earlierPermitEndsAt = permitEndsAt;
    }

    public void OnReport(in PermitDemand demand, MonoMs now)
    {
        var wanted = new PermitAmount(demand.WantedSlots, demand.WantedRate);
        if (Wanted.IsNone && !wanted.IsNone && Applied.IsNone)
        {
            Since = now;
        }

        Reported = new PermitAmount(demand.HeldSlots, demand.HeldRate);
        Wanted = wanted;
        _sentAt = Array.ConvertAll(demand.SendAgesMs.ToArray(), age => now - age);
        _sendCount = demand.SendCount;
    }

    /// <summary>Records that the response with this number announces the current offer.</summary>
    public void Announce(long number, MonoMs answeredAt)
    {
        var offer = Offer;
        if (offer == Announced && !IsSettled && AnnouncedIn != Never)
        {
            return;
        }

        SetAnnounced(offer, number, answeredAt);
    }

    /// <summary>Ends the holder's permit. It has no share until a response grants one.</summary>
    public void Lapse(MonoMs answeredAt) => SetAnnounced(default, Never, answeredAt);

    /// <summary>Returns an upper bound of what the holder has now, including its attempts in flight.</summary>
    public PermitAmount HeldAtMost(MonoMs now)
    {
        if (IsSettled)
        {
            return Reported;
        }

        var most = Reported.AtLeast(_largestUnconfirmed);
        var slots = now >= EarlierAttemptsEndAt ? Announced.Slots : most.Slots;
        var rate = now >= _earlierPermitEndsAt ? Announced.Rate : most.Rate;
        return new PermitAmount(slots, rate);
    }

    /// <summary>Returns the recorded slots, plus the inherited leases that fit into the room. The next granter begins
    /// with the records alone.</summary>
    public int SlotsToRecord(ref int room, MonoMs now)
    {
        var inherited = Math.Clamp(HeldAtMost(now).Slots - Record.Slots, 0, room);
        room -= inherited;
        return Record.Slots + inherited;
    }

    /// <summary>Returns when <see cref="HeldAtMost"/> next decreases if the holder stays silent.</summary>
    public MonoMs NextExpiry(MonoMs now)
    {
        if (IsSettled)
        {
            return MonoMs.Never;
        }

        var next = now < _earlierPermitEndsAt ? _earlierPermitEndsAt : EarlierAttemptsEndAt;
        return now < next ? next : MonoMs.Never;
    }

    /// <summary>The time of the last send or of the last raise, whichever is later.</summary>
    public MonoMs UsedAt => _sentAt.Length == 0 || _sentAt[0] < RaisedAt ? RaisedAt : _sentAt[0];

    public MonoMs RaisedAt { get; set; }

    /// <summary>Returns how many rate units no other holder could use yet: in use or cooling down.</summary>
    public int BusyRate(MonoMs now)
    {
        var count = 0;
        foreach (var sentAt in _sentAt)
        {
            if (now - sentAt < PermitTiming.RestMs)
            {
                count++;
            }
        }

        return count == PermitDemand.SendsMax ? SendCountAtMost : count;
    }

    /// <summary>Starts the cooldown when the record's rate is lowered: one unit for each send of the last second that
    /// the remaining share does not cover.</summary>
    public void StartCooldown(int before, int after)
    {
        var isKnown = IsSettled || Reported.AtLeast(_largestUnconfirmed).Rate <= after;
        if (!isKnown)
        {
            Route.Rest(before - after, _earlierPermitEndsAt + PermitTiming.RestMs);
            return;
        }

        if (_sentAt.Length == PermitDemand.SendsMax)
        {
            Route.Rest(ExtraSends(Math.Min(SendCountAtMost, before), before, after), _sentAt[0] + PermitTiming.RestMs);
            return;
        }

        for (var i = after; i < _sentAt.Length && i < before; i++)
        {
            Route.Rest(1, _sentAt[i] + PermitTiming.RestMs);
        }

        if (after > PermitDemand.SendsMax && _sentAt.Length > 0)
        {
            // A holder with such a large share only paces its sends. Its first send took no time.
            Route.Rest(ExtraSends(_sentAt.Length - 1, before, after), _sentAt[0] + PermitTiming.RestMs);
        }
    }

    /// <summary>Returns by how many sends a holder can exceed its lowered share in one second. Its sends at the
    /// earlier, faster pace may have taken so little time that the slower pace fills the rest of that second.</summary>
    private static int ExtraSends(int sendCount, int before, int after) =>
        (int)((((long)sendCount * (before - after)) + before - 1) / before);

    /// <summary>A busy holder that does not count its sends may have used its whole share.</summary>
    private int SendCountAtMost => _sendCount == 0 ? int.MaxValue : _sendCount;

    /// <summary>When attempts that began under earlier, larger shares have certainly ended.</summary>
    private MonoMs EarlierAttemptsEndAt =>
        _earlierPermitEndsAt + PermitTiming.Waited(PermitTiming.SendWithinMs + TimeoutMs);

    private void SetAnnounced(PermitAmount amount, long number, MonoMs answeredAt)
    {
        _largestUnconfirmed = IsSettled ? amount : amount.AtLeast(_largestUnconfirmed);
        Announced = amount;
        AnnouncedIn = number;
        _earlierPermitEndsAt = answeredAt + PermitTiming.Waited(PermitTiming.PermitMs);
    }
}
