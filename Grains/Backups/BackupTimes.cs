namespace TimeMachine.Grains.Backups;

/// <summary>Decides when a node makes a backup. The time of the last one comes from the directory, so a restart
/// neither delays a backup nor causes one.</summary>
internal sealed class BackupTimes(TimeSpan interval)
{
    /// <summary>A backup from further in the future than this was named by a wrong clock, so its age is unknown.
    /// </summary>
    private static readonly TimeSpan SkewMax = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan RetryMin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan CheckMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CheckMax = TimeSpan.FromMinutes(1);

    /// <summary>The longest pause between two attempts while a backup is due.</summary>
    private readonly TimeSpan _retryMax = TimeSpan.FromTicks(Math.Min(interval.Ticks, TimeSpan.TicksPerHour));

    private DateTimeOffset _pausedAt;
    private TimeSpan _pause;
    private int _failureCount;
    private bool _isOutdated;

    /// <summary>When the last complete backup began; null if the directory has none.</summary>
    private DateTimeOffset? _last;

    /// <summary>After a failed attempt, a backup stays due until there is a new one.</summary>
    public bool IsDue(DateTimeOffset now) =>
        _failureCount > 0 || _isOutdated || _last is not { } last || now - last >= interval || last - now > SkewMax;

    /// <summary>Notes the newest complete backup in the directory, which another node may have made.</summary>
    public void NoteLast(DateTimeOffset? begunAt)
    {
        if (begunAt is not null && begunAt != _last)
        {
            _failureCount = 0;
        }

        _last = begunAt;
        _isOutdated = false;
    }

    /// <summary>Makes a backup due, because the cluster was restored. This ends the pause after any attempt
    /// that came before the restore.</summary>
    public void NoteOutdated(DateTimeOffset restoredAt)
    {
        _isOutdated = true;
        if (_pausedAt <= restoredAt)
        {
            _pause = TimeSpan.Zero;
        }
    }

    /// <summary>Returns whether the retry delay is still running. A clock that is set back ends it.</summary>
    public bool IsPaused(DateTimeOffset now) => now >= _pausedAt && now - _pausedAt < _pause;

    /// <summary>A pause follows a success too, because another program may move each new file away.</summary>
    public void NoteSuccess(DateTimeOffset begunAt)
    {
        _last = begunAt;
        _isOutdated = false;
        _failureCount = 0;
        _pausedAt = begunAt;
        _pause = _retryMax;
    }

    public void NoteFailure(DateTimeOffset now)
    {
        var doubled = RetryMin * Math.Pow(2, Math.Min(_failureCount++, 10));
        _pausedAt = now;
        _pause = doubled < _retryMax ? doubled : _retryMax;
    }

    /// <summary>Returns the time until the directory should be checked again.</summary>
    public TimeSpan UntilNextCheck(DateTimeOffset now)
    {
        var wait = CheckMax;
        if (!IsDue(now))
        {
            wait = _last!.Value + interval - now;
        }
        else if (IsPaused(now))
        {
            wait = _pausedAt + _pause - now;
        }

        return TimeSpan.FromTicks(Math.Clamp(wait.Ticks, CheckMin.Ticks, CheckMax.Ticks));
    }
}
