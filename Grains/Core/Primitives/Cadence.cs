namespace TimeMachine.Core.Primitives;

/// <summary>Aligns periodic messages to multiples of their period on the due clock. All nodes then send at the same
/// moments, and sleep in between. See docs/adr/0058-periodic-work-shares-its-wake-ups.md.</summary>
internal static class Cadence
{
    /// <summary>Two readings of the clocks may differ by this much, because they are rounded.</summary>
    private const int RoundingMs = 1;

    /// <summary>Returns when to repeat work that runs now. Whatever the due clock shows, that is at most one period
    /// later, so no timeout depends on the agreement of clocks.</summary>
    public static MonoMs Next(MonoMs now, UnixMs dueNow, int periodMs)
    {
        var leftMs = periodMs - (long)((ulong)dueNow.Value % (ulong)periodMs);
        return now + (leftMs <= RoundingMs ? periodMs : leftMs);
    }
}
