using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Together;

/// <summary>The operator's view of a run: its faults, and the times on its wall clocks.</summary>
internal sealed class Timeline(World world)
{
    private readonly List<Period> _faults = [];
    private readonly List<(Period During, long OffsetMs)> _clocks = [(new Period(-Period.NeverUs, Period.NeverUs), 0)];

    /// <summary>Each fault, with the time that the cluster may take to recover from it.</summary>
    public IReadOnlyList<Period> Faults => _faults;

    /// <summary>When a node was away, or the operator moved its leaders.</summary>
    public List<Period> LeaderChanges { get; } = [];

    /// <summary>Counts the steps of clients that rely on clocks that do not go back.</summary>
    public int ClockHoldCount { get; set; }

    public long WallMs => SimClock.EpochMs + world.NowMs + _clocks[^1].OffsetMs;

    /// <summary>The earliest time that a node may still use.</summary>
    public long WallMsMin => SimClock.EpochMs + world.NowMs + OffsetsAt(world.NowUs).Min();

    public void BeginFault() => _faults.Add(new Period(world.NowUs, Period.NeverUs));

    public void EndFault(long recoveryUs) => _faults[^1] = _faults[^1] with { ToUs = world.NowUs + recoveryUs };

    public void StepClocks(long byMs)
    {
        var (during, offsetMs) = _clocks[^1];
        _clocks[^1] = (during with { ToUs = world.NowUs }, offsetMs);
        _clocks.Add((new Period(world.NowUs, Period.NeverUs), offsetMs + byMs));
    }

    public bool HasFault(Period period) => _faults.Exists(period.Overlaps);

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

    /// <summary>If the clocks have stepped over a time, returns when they stepped back before it; otherwise 0.
    /// A schedule skips such a time, and plans it again after the step back.</summary>
    public long ReturnUsOf(long wallMs)
    {
        var passedUs = After(wallMs).First().FromUs;
        var wasSteppedOver = _clocks.Exists(clock => clock.During.FromUs == passedUs);
        return wasSteppedOver ? Before(wallMs).FirstOrDefault(period => period.FromUs > passedUs).FromUs : 0;
    }

    private IEnumerable<long> OffsetsAt(long atUs) => _clocks
        .Where(clock => clock.During.Overlaps(new Period(atUs - CommonClock.FollowUs, atUs)))
        .Select(static clock => clock.OffsetMs);
}
