namespace TimeMachine.Client;

/// <summary>Follows the failures of one kind since the last success. Thread-safe.</summary>
internal sealed class RepeatedFailure(TimeProvider time)
{
    public static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LogEvery = TimeSpan.FromSeconds(30);
    private readonly Lock _gate = new();
    private volatile Series? _series;

    /// <summary>The text of the last failure, and the time since the first; null after a success.</summary>
    public (string Text, TimeSpan Duration)? Current =>
        _series is { } series ? (series.Text, time.GetElapsedTime(series.BegunAt)) : null;

    /// <summary>The pause before the next try; null after a success. It doubles with each failure, and its random part
    /// spreads the tries of many workers.</summary>
    public TimeSpan? Pause => _series?.Backoff * ((1 + Random.Shared.NextDouble()) / 2);

    /// <returns>Whether to log this failure.</returns>
    public bool Note(string text)
    {
        lock (_gate)
        {
            var now = time.GetTimestamp();
            if (_series is not { } series)
            {
                _series = new Series(text, BegunAt: now, LoggedAt: now, PauseMin);
                return true;
            }

            var isLogged = time.GetElapsedTime(series.LoggedAt, now) >= LogEvery;
            var backoff = 2 * series.Backoff < PauseMax ? 2 * series.Backoff : PauseMax;
            _series = new Series(text, series.BegunAt, isLogged ? now : series.LoggedAt, backoff);
            return isLogged;
        }
    }

    /// <returns>Whether this success follows a failure.</returns>
    public bool End()
    {
        lock (_gate)
        {
            var hasFailed = _series is not null;
            _series = null;
            return hasFailed;
        }
    }

    private sealed record Series(string Text, long BegunAt, long LoggedAt, TimeSpan Backoff);
}
