namespace TimeMachine.Chaos.Decade;

/// <summary>The true time of the run, which passes in steps on all machines at once. Times are in ms since 1970.
/// </summary>
/// <remarks>A step moves the monotonic clocks too, so to a node it looks like a pause of its machine.</remarks>
internal sealed class Calendar
{
    public const long MinuteMs = TimeSpan.MillisecondsPerMinute;
    public const long DayMs = TimeSpan.MillisecondsPerDay;
    public const long QuarterMs = 91 * DayMs;
    public const int QuartersPerYear = 4;
    private readonly long _beganMs = RealMs;
    private long _ageMs;

    public long NowMs => RealMs + Volatile.Read(ref _ageMs);

    private static long RealMs => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Returns the start of a quarter. The run begins with quarter 0.</summary>
    public long StartOf(int quarter) => _beganMs + (quarter * QuarterMs);

    public void Pass(long ms, IEnumerable<NodeProcess> nodes)
    {
        var ageMs = Interlocked.Add(ref _ageMs, ms);
        foreach (var node in nodes)
        {
            node.Machine.SetAge(ageMs);
        }
    }
}
