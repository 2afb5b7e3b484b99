using TimeMachine.Core.Loop;

namespace TimeMachine.Grains.Hosting;

/// <summary>Counts the turns that took more than 5 ms, by cause. Any thread may read the totals.</summary>
internal sealed class SlowTurns
{
    public const int QuickMsMax = 5;

    private readonly (long Count, long Ms)[] _totals = new (long, long)[Enum.GetValues<SlowCause>().Length];

    public long CountOf(SlowCause cause) => Volatile.Read(ref _totals[(int)cause].Count);

    public long MsOf(SlowCause cause) => Volatile.Read(ref _totals[(int)cause].Ms);

    /// <summary>Records a turn if it was slow.</summary>
    /// <param name="lateMs">How long after its planned time the turn began.</param>
    /// <param name="inputsMs">The time for the queued inputs.</param>
    /// <param name="loop">The times of the other parts.</param>
    /// <param name="pausedMs">The collector's pauses within those times.</param>
    public void Add(long lateMs, long inputsMs, in TurnTimes loop, long pausedMs)
    {
        var totalMs = lateMs + inputsMs + loop.PlanningMs + loop.ApplyMs + loop.StorageMs + loop.SendsMs;
        if (totalMs <= QuickMsMax)
        {
            return;
        }

        (long Ms, SlowCause Cause)[] parts =
        [
            (lateMs, SlowCause.Wakeup), (inputsMs, SlowCause.Inputs), (loop.PlanningMs, SlowCause.Planning),
            (loop.ApplyMs, SlowCause.Apply), (loop.StorageMs, SlowCause.Storage), (loop.SendsMs, SlowCause.Sends),
        ];
        ref var total = ref _totals[(int)(2 * pausedMs >= totalMs ? SlowCause.Collection : parts.Max().Cause)];
        Interlocked.Increment(ref total.Count);
        Interlocked.Add(ref total.Ms, totalMs);
    }
}
