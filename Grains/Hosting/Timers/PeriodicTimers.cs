namespace TimeMachine.Grains.Hosting;

/// <summary>Lets periodic timers share wake-ups: a slow timer waits briefly for the tick of another one. No tick is
/// early, and the delays do not add up. Callbacks get no execution context. Thread-safe.</summary>
/// <param name="time">The monotonic clock.</param>
/// <param name="wake">Called when <see cref="Pause"/> has become shorter.</param>
internal sealed class PeriodicTimers(TimeProvider time, Action wake)
{
    private static readonly TimeSpan SlowPeriodMin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan SlowSlack = TimeSpan.FromMilliseconds(420);

    /// <summary>Orleans detects stalls with a fast timer. If that timer were often late, Orleans would assume a local
    /// stall, and ignore failed probes of other silos.</summary>
    private static readonly TimeSpan FastSlack = TimeSpan.FromMilliseconds(2);

    /// <summary>Tolerance for a timer that is reset with a rounded due time, so that it causes no wake-up.</summary>
    private static readonly TimeSpan Rounding = TimeSpan.FromMilliseconds(1);

    private static readonly TimeSpan PauseMax = TimeSpan.FromHours(1);
    private readonly Lock _gate = new();
    private readonly long _begun = time.GetTimestamp();

    /// <summary>Each active collection has a timer in Orleans, so there may be thousands.</summary>
    private readonly SortedSet<Entry> _byDueTime = new(Comparer<Entry>.Create(
        static (left, right) => (left.DueAt.Ticks, left.Number).CompareTo((right.DueAt.Ticks, right.Number))));

    private TimeSpan _wakeAt;
    private long _lastNumber;

    /// <summary>The time until the next call of <see cref="TakeDue"/>; negative if it is overdue.</summary>
    public TimeSpan Pause
    {
        get
        {
            lock (_gate)
            {
                return _wakeAt - Now;
            }
        }
    }

    private TimeSpan Now => time.GetElapsedTime(_begun);

    public ITimer Add(Action callback, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Entry(this, Interlocked.Increment(ref _lastNumber), callback);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Lists the callbacks to run now. A timer that has missed several ticks gets one.</summary>
    public void TakeDue(List<IThreadPoolWorkItem> due)
    {
        lock (_gate)
        {
            var now = Now;
            while (_byDueTime.Min is { } timer && timer.DueAt <= now)
            {
                due.Add(timer);
                _byDueTime.Remove(timer);
                if (timer.Period > TimeSpan.Zero)
                {
                    var intoPeriod = TimeSpan.FromTicks((now - timer.DueAt).Ticks % timer.Period.Ticks);
                    timer.DueAt = now - intoPeriod + timer.Period;
                    _byDueTime.Add(timer);
                }
            }

            _wakeAt = FindWakeTime(now);
        }
    }

    private TimeSpan FindWakeTime(TimeSpan now)
    {
        var earliest = now + PauseMax;
        foreach (var timer in _byDueTime)
        {
            if (timer.DueAt >= earliest)
            {
                break;
            }

            if (timer.LatestAt < earliest)
            {
                earliest = timer.LatestAt;
            }
        }

        return earliest;
    }

    private bool Set(Entry timer, TimeSpan dueTime, TimeSpan period)
    {
        lock (_gate)
        {
            _byDueTime.Remove(timer);
            if (timer.IsDisposed || dueTime == Timeout.InfiniteTimeSpan)
            {
                return !timer.IsDisposed;
            }

            timer.DueAt = Now + dueTime;
            timer.Period = period;
            _byDueTime.Add(timer);
            if (timer.LatestAt + Rounding < _wakeAt)
            {
                _wakeAt = timer.LatestAt;
                wake();
            }

            return true;
        }
    }

    private sealed class Entry(PeriodicTimers owner, long number, Action callback) : ITimer, IThreadPoolWorkItem
    {
        private volatile bool _isDisposed;

        public long Number => number;

        public bool IsDisposed => _isDisposed;

        public TimeSpan DueAt { get; set; }

        public TimeSpan Period { get; set; }

        public TimeSpan LatestAt => DueAt + (Period >= SlowPeriodMin ? SlowSlack : FastSlack);

        public bool Change(TimeSpan dueTime, TimeSpan period) => owner.Set(this, dueTime, period);

        public void Execute()
        {
            if (!_isDisposed)
            {
                callback();
            }
        }

        public void Dispose()
        {
            _isDisposed = true;
            Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
