namespace TimeMachine.Client;

/// <summary>Follows the failures of one kind since the last success. Thread-safe.</summary>
/// <param name="time">The clock.</param>
/// <param name="outages">Decides about the log if other workers may have the same failure.</param>
internal sealed class RepeatedFailure(TimeProvider time, Outages? outages = null)
{
    public static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(2);
    public static readonly TimeSpan LogEvery = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(50);
    private readonly Lock _gate = new();
    private volatile Series? _series;
    private OutageCause? _cause;

    /// <summary>The text of the last failure, and the time since the first; null after a success.</summary>
    public (string Text, TimeSpan Duration)? Current =>
        _series is { } series ? (series.Text, time.GetElapsedTime(series.BegunAt)) : null;

    /// <summary>The pause before the next try; null after a success. It doubles with each failure, and its random part
    /// spreads the tries of many workers.</summary>
    public TimeSpan? Pause => _series?.Backoff * ((1 + Random.Shared.NextDouble()) / 2);

    /// <summary>Returns <see cref="Pause"/>, or the longer one that a node has asked for.</summary>
    public TimeSpan PauseAfter(RequestError error)
    {
        var asked = error.RetryAfter ?? TimeSpan.Zero;
        return TimeSpan.FromTicks(Math.Clamp(asked.Ticks, Pause?.Ticks ?? 0, PauseMax.Ticks));
    }

    /// <summary>Notes a failed request. Without an error, no node has given a result in time.</summary>
    /// <returns>Whether to log this failure.</returns>
    public bool Note(string text, RequestError? error)
    {
        lock (_gate)
        {
            _cause = error is null ? OutageCause.Unavailable : Outages.CauseOf(error);
            var isDue = Note(text);
            return outages is not null && _cause is { } cause ? outages.Note(cause) : isDue;
        }
    }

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

    /// <returns>Whether to log a recovery.</returns>
    public bool End()
    {
        lock (_gate)
        {
            var hasFailed = _series is not null;
            _series = null;
            return hasFailed && (outages is null || _cause is not { } cause || outages.End(cause));
        }
    }

    private sealed record Series(string Text, long BegunAt, long LoggedAt, TimeSpan Backoff);
}
