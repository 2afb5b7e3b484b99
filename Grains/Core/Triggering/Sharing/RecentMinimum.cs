namespace TimeMachine.Core.Triggering;

/// <summary>Tracks the smallest sample of the current and the previous period. Only a sample begins a period.</summary>
internal sealed class RecentMinimum(int periodMs)
{
    private long _current = long.MaxValue;
    private long _previous;
    private MonoMs _periodEnd;

    /// <summary>Adds a sample, and returns the minimum.</summary>
    public long Add(long sample, MonoMs now)
    {
        if (now >= _periodEnd)
        {
            _previous = _current;
            _current = sample;
            _periodEnd = now + periodMs;
        }

        _current = Math.Min(_current, sample);
        return Math.Min(_current, _previous);
    }
}
