using TimeMachine.Core.Catalog;

namespace TimeMachine.Core.Triggering;

/// <summary>Exponential backoff with full jitter.</summary>
internal static class Backoff
{
    /// <summary>Draws the delay before the next attempt, in ms: at least 1, and at least
    /// <paramref name="retryAfterMs"/>, which the caller must cap. <paramref name="failedCount"/> includes the attempt
    /// that has just failed.</summary>
    public static long DelayMs(Route route, int failedCount, int retryAfterMs, ref SplitMix64 draws)
    {
        var doublings = Math.Clamp(failedCount - 1, 0, 30);
        var capMs = Math.Min(route.BackoffMaxMs, (long)Math.Max(1, route.BackoffInitialMs) << doublings);
        var jitteredMs = draws.Between(1, Math.Max(1, capMs));
        return Math.Max(jitteredMs, retryAfterMs);
    }

    /// <summary>Returns the time of a retry. A job that expires earlier waits only until no claim is possible, so that
    /// it expires on time and does not hold back its schedule. <paramref name="expiresAt"/> is 0 for never.</summary>
    public static UnixMs CutAtExpiry(UnixMs due, UnixMs now, UnixMs expiresAt, TriggerOptions options)
    {
        var end = now + Math.Max(0, expiresAt + options.ClaimLeadMs + 1 - now);
        return expiresAt != default && end < due ? end : due;
    }
}
