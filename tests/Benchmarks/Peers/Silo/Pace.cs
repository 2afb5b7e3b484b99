namespace TimeMachine.BenchmarkSilo;

/// <summary>The times that the benchmark and its silos share.</summary>
internal static class Pace
{
    /// <summary>The time between two deadlines, and between two ticks.</summary>
    public const int GapMs = 2;

    public const int PerSecond = 1_000 / GapMs;

    /// <summary>The period of a deadline's reminder. By default, Orleans accepts no shorter one.</summary>
    public const int DeadlinePeriodMs = 60_000;

    public const int TickPeriodMs = 10_000;

    /// <summary>The number of periodic reminders.</summary>
    public const int TicksPerPeriod = TickPeriodMs / GapMs;

    public static long NowMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
}
