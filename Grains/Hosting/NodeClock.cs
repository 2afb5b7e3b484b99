using TimeMachine.Core.Loop;

namespace TimeMachine.Grains.Hosting;

/// <summary>Reads a node's clocks in whole milliseconds, rounded down: a clock that was rounded up would send jobs
/// early.</summary>
/// <param name="time">The machine's clocks.</param>
public sealed class NodeClock(TimeProvider time) : INodeClock
{
    /// <summary>More than the usual time between the two readings of a sample.</summary>
    private const long MarginTicks = 100 * TimeSpan.TicksPerMicrosecond;

    private readonly long _begun = FindStart(time);

    /// <summary>Monotonic time since the start; the first reading is at least 1 ms.</summary>
    public MonoMs Now => MonoOf(time.GetElapsedTime(_begun));

    /// <summary>Reads both clocks. The wall time belongs to the start of the returned monotonic millisecond.</summary>
    public (MonoMs Mono, UnixMs Wall) Sample()
    {
        // Read the wall clock first. The node extrapolates the wall time from this pair, so the order matters:
        // if the monotonic clock were read first and the thread then paused for 40 ms, an old monotonic time would be
        // paired with a new wall time. Each time computed from the pair would be 40 ms ahead, and jobs could be sent
        // early. In this order, a pause only makes the result too low.
        // NodeClockTests pauses the thread before any reading, and fails if the result is ever ahead.
        var wall = time.GetUtcNow();
        var elapsed = time.GetElapsedTime(_begun);
        var intoMs = elapsed.Ticks % TimeSpan.TicksPerMillisecond;
        return (MonoOf(elapsed), new UnixMs(wall.AddTicks(-intoMs).ToUnixTimeMilliseconds()));
    }

    /// <summary>Returns the time until a millisecond begins; negative if it has begun.</summary>
    public TimeSpan Until(MonoMs at) => TimeSpan.FromMilliseconds(at.Value - 1) - time.GetElapsedTime(_begun);

    /// <summary>Chooses the origin so that each monotonic millisecond begins just after one of the wall clock. The
    /// timers of all nodes then expire together. An inexact origin only causes more wake-ups.</summary>
    private static long FindStart(TimeProvider time)
    {
        var intoTicks = Math.Max(0, (time.GetUtcNow().UtcTicks % TimeSpan.TicksPerMillisecond) - MarginTicks);
        return time.GetTimestamp() - (intoTicks * time.TimestampFrequency / TimeSpan.TicksPerSecond);
    }

    private static MonoMs MonoOf(TimeSpan elapsed) => new(1 + (elapsed.Ticks / TimeSpan.TicksPerMillisecond));
}
