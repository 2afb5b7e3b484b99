using System.Runtime.CompilerServices;

namespace TimeMachine.Client;

/// <summary>The rules for spans that may be negative. The cluster refuses all other negative spans.</summary>
internal static class Delays
{
    /// <summary>Returns a delay as the cluster accepts it: a negative one means now.</summary>
    /// <inheritdoc cref="RequireFinite" path="/exception"/>
    public static TimeSpan NotNegative(TimeSpan after)
    {
        RequireFinite(after);
        return after > TimeSpan.Zero ? after : TimeSpan.Zero;
    }

    /// <summary>A computed span of exactly -1 ms has the same value as an infinite one, and is refused too. That is
    /// safer than to run a job at once that should never run.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The span is <see cref="Timeout.InfiniteTimeSpan"/>.</exception>
    public static void RequireFinite(TimeSpan? span, [CallerArgumentExpression(nameof(span))] string? name = null)
    {
        if (span == Timeout.InfiniteTimeSpan)
        {
            throw new ArgumentOutOfRangeException(
                name,
                "A delay cannot be infinite: Timeout.InfiniteTimeSpan, or exactly -1 ms. To switch a timer off, cancel "
                + "its job. If the delay is computed from a time, pass that time instead.");
        }
    }
}
