namespace TimeMachine.Api.Logging;

/// <summary>Limits how often one kind of line is logged: <paramref name="burstMax"/> lines at once, then one line in
/// each <paramref name="pause"/>. Thread-safe.</summary>
internal sealed class LineLimit(int burstMax, TimeSpan pause, TimeProvider clock)
{
    private readonly Lock _gate = new();
    private readonly long _begun = clock.GetTimestamp();

    /// <summary>The time since the start at which a whole burst is allowed again.</summary>
    private TimeSpan _restedAt;

    private long _suppressedCount;

    /// <summary>Returns whether a line may be logged, and if so, how many were suppressed since the last one.</summary>
    public bool TryTake(out long suppressedCount)
    {
        lock (_gate)
        {
            var now = clock.GetElapsedTime(_begun);
            suppressedCount = _suppressedCount;
            if (_restedAt - now > pause * (burstMax - 1))
            {
                _suppressedCount++;
                return false;
            }

            _restedAt = (_restedAt > now ? _restedAt : now) + pause;
            _suppressedCount = 0;
            return true;
        }
    }
}
