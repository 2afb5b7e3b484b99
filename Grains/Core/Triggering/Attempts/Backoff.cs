using TimeMachine.Core.Catalog;

namespace TimeMachine.Core.Triggering;

/// <summary>Exponential backoff with full jitter.</summary>
internal static class Backoff
{
    /// <summary>Draws the delay before the next attempt, in ms; at least 1. <paramref name="failedCount"/> includes the
    /// attempt that has just failed.</summary>
    public static long DrawMs(Route route, int failedCount, ref SplitMix64 draws)
    {
        var doublings = Math.Clamp(failedCount - 1, 0, 30);
        var capMs = Math.Min(route.BackoffMaxMs, (long)Math.Max(1, route.BackoffInitialMs) << doublings);
        return draws.Between(1, Math.Max(1, capMs));
    }
}
