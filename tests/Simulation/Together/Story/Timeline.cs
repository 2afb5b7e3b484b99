using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Together;

/// <summary>The operator's view of a run: its faults, and the times on its wall clocks.</summary>
internal sealed class Timeline(World world, TogetherKind kind)
{
    /// <summary>Enough for an election, a lost pull, a lapsed lease and its backoff.</summary>
    private const long RecoveryUs = 5_000_000;

    private readonly List<Period> _faults = [];
    private readonly List<Period> _lostNodes = [];
    private readonly List<(Period During, long OffsetMs)> _clocks = [(new Period(-Period.NeverUs, Period.NeverUs), 0)];

    public TogetherKind Kind => kind;

    /// <summary>Each fault, with the time that the cluster may take to recover from it.</summary>
    public IReadOnlyList<Period> Faults => _faults;

    /// <summary>When the cluster has recovered from the last fault; 0 without faults. A step back lasts until the
    /// clocks have made up for it, because any wait may be longer by the step.</summary>
    public long FaultsOverUs { get; private set; }

    /// <summary>The sum of all steps of the clocks, in either direction. A wait may change by this much.</summary>
    public long SteppedMs { get; private set; }

    /// <summary>Counts the steps of clients that rely on clocks that do not go back.</summary>
    public int ClockHoldCount { get; set; }

    public long WallMs => SimClock.EpochMs + world.NowMs + _clocks[^1].OffsetMs;

    /// <summary>The earliest time that a node may still use.</summary>
    public long WallMsMin => SimClock.EpochMs + world.NowMs + OffsetsAt(world.NowUs).Min();

    public void LoseNode()
    {
        _faults.Add(new Period(world.NowUs, Period.NeverUs));
        _lostNodes.Add(_faults[^1]);
    }

    public void RegainNode()
    {
        _faults[^1] = _faults[^1] with { ToUs = world.NowUs + RecoveryUs };
        _lostNodes[^1] = _faults[^1];
        FaultsOverUs = Math.Max(FaultsOverUs, world.NowUs + RecoveryUs);
    }

    public void StepClocks(long byMs)
    {
        var (during, offsetMs) = _clocks[^1];
        _clocks[^1] = (during with { ToUs = world.NowUs }, offsetMs);
        _clocks.Add((new Period(world.NowUs, Period.NeverUs), offsetMs + byMs));
        SteppedMs += Math.Abs(byMs);
        _faults.Add(new Period(world.NowUs, world.NowUs + RecoveryUs));
        FaultsOverUs = Math.Max(FaultsOverUs, world.NowUs + RecoveryUs) + (1_000 * Math.Max(0, -byMs));
    }

    public bool HasFault(Period period) => _faults.Exists(period.Overlaps);

    public bool HasLostNode(Period period) => _lostNodes.Exists(period.Overlaps);

    /// <summary>Returns the latest time that a node may have used at a moment.</summary>
    public long WallMsMaxAt(long atUs) => SimClock.EpochMs + (atUs / 1_000) + OffsetsAt(atUs).Max();

    /// <summary>Returns when the clocks showed a time of a range.</summary>
    public IEnumerable<Period> When(long fromWallMs, long toWallMs) => _clocks
        .Select(clock => new Period(
            Math.Max(clock.During.FromUs, 1_000 * (fromWallMs - SimClock.EpochMs - clock.OffsetMs)),
            Math.Min(clock.During.ToUs, 1_000 * (toWallMs - SimClock.EpochMs - clock.OffsetMs))))
        .Where(static period => period.FromUs <= period.ToUs);

    public IEnumerable<Period> Before(long wallMs) => When(0, wallMs);

    public IEnumerable<Period> After(long wallMs) => When(wallMs, 2 * SimClock.EpochMs);

    /// <summary>Returns the last moment until now at which the clocks may have shown a time.</summary>
    public long LastUsOf(long wallMs) => Math.Min(world.NowUs, Before(wallMs).Last().ToUs);

    private IEnumerable<long> OffsetsAt(long atUs) => _clocks
        .Where(clock => clock.During.Overlaps(new Period(atUs - CommonClock.FollowUs, atUs)))
        .Select(static clock => clock.OffsetMs);
}
