using TimeMachine.Core.Timetables;

namespace TimeMachine.Simulation.Clocks;

/// <summary>A time zone whose offset changes every 45 seconds, so also after any step of the clocks.</summary>
internal sealed class RestlessZone : ITimeZone
{
    public const string Id = "Sim/Restless";

    private const long SpanMs = 45_000;
    private static readonly int[] OffsetSeconds = [0, 20, -15, 25, 5, -25, 10];

    public static RestlessZone Instance { get; } = new();

    public static int OffsetMsAt(long timeMs) =>
        1_000 * OffsetSeconds[Remainder(timeMs, SpanMs * OffsetSeconds.Length) / SpanMs];

    public ZoneSpan SpanAt(UnixMs time)
    {
        var start = time - Remainder(time.Value, SpanMs);
        return new ZoneSpan(start, start + SpanMs, OffsetMsAt(time.Value));
    }

    private static long Remainder(long timeMs, long periodMs) => ((timeMs % periodMs) + periodMs) % periodMs;
}
