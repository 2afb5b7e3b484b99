using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Permits;

/// <summary>A node's usage and share of one route.</summary>
internal sealed class RouteUse(RouteKey key)
{
    private const int PeakMs = 1_500;
    private MonoMs _peakSince;
    private int _peakNow;
    private int _peakBefore;
    private MonoMs _rateSince;
    private int _rateCount;
    private int _ratePeak;
    private int _ratePeakBefore;

    public WritePacer Pacer;

    public RouteKey Key { get; } = key;

    public RecentSends Sends { get; } = new();

    /// <summary>Slots that are reserved and not yet released.</summary>
    public int InUse { get; set; }

    /// <summary>Slots that are reserved for sends that have not begun.</summary>
    public int Unwritten { get; set; }

    /// <summary>The part of <see cref="InUse"/> that workers hold.</summary>
    public int LeaseCount { get; set; }

    /// <summary>The granted slots for new claims.</summary>
    public int Slots { get; private set; }

    /// <summary>The granted sends per second for new claims.</summary>
    public int Rate { get; private set; }

    /// <summary>The slots that no other node may get yet: the granted ones, or more while they are in use.</summary>
    public int HeldSlots { get; private set; }

    /// <summary>The sends per second that no other node may get yet.</summary>
    public int HeldRate { get; private set; }

    /// <summary>The sends per second that paced the last send.</summary>
    public int PacedBy { get; set; }

    /// <summary>The <see cref="PermitGrant.Since"/> of the grant that was adopted last in this term.</summary>
    public long GrantedIn { get; set; }

    public bool HasShare { get; set; }

    /// <summary>The demand that was last reported to the granter.</summary>
    public PermitDemand Said { get; set; }

    /// <summary>The newest request that carried it; 0 if the demand changed since.</summary>
    public long SaidIn { get; set; }

    /// <summary>Whether the granter may not know the current demand.</summary>
    public bool IsUnsaid { get; set; }

    /// <summary>When a job was last refused for lack of a share; null if none was refused lately.</summary>
    public MonoMs? RefusedAt { get; set; }

    /// <summary>Whether a job waits for a slot, as far as is known.</summary>
    public bool LacksSlots { get; set; }

    /// <summary>Whether a job waits for a larger share of the rate, as far as is known.</summary>
    public bool LacksRate { get; set; }

    /// <summary>The number of due jobs at the last request for a slot, including the job of that request.</summary>
    public int WaitingCount { get; set; } = 1;

    /// <summary>When the first of the waiting jobs was refused.</summary>
    public MonoMs StarvedAt { get; set; }

    /// <summary>How far ahead of its send a slot may be reserved, in ms: grows when commits are slow.</summary>
    public int AheadMs { get; set; } = RouteGateOptions.AheadMinMs;

    public MonoMs AheadSince { get; set; }

    public MonoMs TouchedAt { get; set; }

    /// <summary>The peak of slots in use in the last few seconds.</summary>
    public int PeakInUse => Math.Max(Math.Max(_peakNow, _peakBefore), InUse);

    /// <summary>The peak of sends per second in the last few seconds.</summary>
    public int PeakRate => Math.Max(Math.Max(_ratePeak, _ratePeakBefore), _rateCount);

    public void OnReserved(MonoMs now)
    {
        InUse++;
        Unwritten++;
        LacksSlots = false;
        LacksRate = false;
        TouchedAt = now;
        Roll(now);
        _peakNow = Math.Max(_peakNow, InUse);
    }

    public void OnWritten(MonoMs now)
    {
        Unwritten--;
        Sends.Add(now);
        Roll(now);
        _rateCount++;
    }

    /// <summary>Adopts a share. Units of an earlier, larger share stay held while they are in use.</summary>
    public void SetShare(int slots, int rate)
    {
        Slots = slots;
        Rate = rate;
        HeldSlots = Math.Max(HeldSlots, slots);
        HeldRate = Math.Max(HeldRate, rate);
        Shrink();
    }

    /// <summary>Holds a slot for each lease, even above the share.</summary>
    public void HoldLeases() => HeldSlots = Math.Min(InUse, Catalog.RouteLimits.ConcurrencyMax);

    /// <summary>Ends the permit. Attempts in flight continue, but nothing more is sent under the old share.</summary>
    public void LoseShare()
    {
        SetShare(0, 0);
        HeldRate = 0;
    }

    /// <summary>Releases units that are neither granted nor in use, and returns whether there were any.</summary>
    public bool Shrink()
    {
        var slots = Math.Max(Slots, Math.Min(HeldSlots, InUse));
        var rate = Math.Max(Rate, Math.Min(HeldRate, Unwritten));
        var isLess = slots < HeldSlots || rate < HeldRate;
        HeldSlots = slots;
        HeldRate = rate;
        return isLess;
    }

    /// <summary>Forgets peaks that are too old.</summary>
    public void Roll(MonoMs now)
    {
        if (now - _rateSince >= PermitTiming.PermitMs)
        {
            _ratePeak = Math.Max(_ratePeak, _rateCount);
            _rateCount = 0;
            _rateSince = now;
        }

        if (now - _peakSince >= PeakMs)
        {
            _peakBefore = Math.Max(_peakNow, InUse);
            _peakNow = InUse;
            _ratePeakBefore = _ratePeak;
            _ratePeak = 0;
            _peakSince = now;
        }
    }

    /// <summary>Another node needs a part of the share, so past peaks no longer count as demand. A rate that covers its
    /// peak has only lost spare units.</summary>
    public void ForgetPeaks(in PermitGrant smaller)
    {
        if (smaller.Slots < Slots)
        {
            _peakNow = InUse;
            _peakBefore = InUse;
        }

        if (smaller.Rate < Math.Min(Rate, PeakRate))
        {
            _rateCount = Unwritten;
            _ratePeak = Unwritten;
            _ratePeakBefore = Unwritten;
        }
    }
}
