using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Tests.Delivery;

namespace TimeMachine.Grains.Tests.Hosting;

public sealed class PeriodicTimersTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private readonly ManualTime _time = new();
    private readonly PeriodicTimers _timers;
    private int _signalCount;

    public PeriodicTimersTests() => _timers = new PeriodicTimers(_time, () => _signalCount++);

    private long NowMs => _time.GetTimestamp() / TimeSpan.TicksPerMillisecond;

    [Fact]
    public void Slow_timers_use_the_wake_ups_of_a_fast_one_and_keep_their_rates()
    {
        var fast = RecordLateness(dueMs: 420, periodMs: 420);
        var slow = RecordLateness(dueMs: 537, periodMs: 500);
        var slower = RecordLateness(dueMs: 2_071, periodMs: 2_000);
        RunDue();

        for (var wakeUp = 0; wakeUp < 101; wakeUp++)
        {
            _time.Advance(_timers.Pause);
            RunDue();
        }

        Assert.Equal((101, 84, 21), (fast.Count, slow.Count, slower.Count));
        Assert.All(fast, lateMs => Assert.InRange(lateMs, 0, 2));
        Assert.All(slow.Concat(slower), lateMs => Assert.InRange(lateMs, 0, 420));
    }

    [Fact]
    public void A_timer_ticks_once_after_a_pause_of_the_process()
    {
        var ticks = RecordLateness(dueMs: 100, periodMs: 100);

        _time.Advance(10 * Second);
        RunDue();
        RunDue();

        Assert.Single(ticks);
    }

    [Fact]
    public void A_change_wakes_the_thread_only_if_it_would_sleep_too_long()
    {
        using var timer = _timers.Add(static () => { }, Second, Second);
        RunDue();

        timer.Change(Second - TimeSpan.FromMilliseconds(1), Second);
        Assert.Equal(0, _signalCount);

        timer.Change(Second / 2, Second);
        Assert.Equal(1, _signalCount);
    }

    [Fact]
    public void Stopped_and_disposed_timers_do_not_tick_and_one_without_a_period_ticks_once()
    {
        var ticks = new List<string>();
        using var stopped = _timers.Add(() => ticks.Add("stopped"), Second, Second);
        using var once = _timers.Add(() => ticks.Add("once"), Second, Second);
        var disposed = _timers.Add(() => ticks.Add("disposed"), Second, Second);

        stopped.Change(Timeout.InfiniteTimeSpan, Second);
        once.Change(Second, Timeout.InfiniteTimeSpan);
        disposed.Dispose();
        Assert.False(disposed.Change(Second, Second));
        for (var round = 0; round < 3; round++)
        {
            _time.Advance(Second);
            RunDue();
        }

        Assert.Equal(["once"], ticks);
    }

    /// <summary>Adds a timer at time zero. The list gets the lateness of each tick, in ms.</summary>
    private List<long> RecordLateness(int dueMs, int periodMs)
    {
        var lateness = new List<long>();
        _timers.Add(
            () => lateness.Add(NowMs - dueMs - (lateness.Count * periodMs)),
            TimeSpan.FromMilliseconds(dueMs),
            TimeSpan.FromMilliseconds(periodMs));
        return lateness;
    }

    private void RunDue()
    {
        var due = new List<IThreadPoolWorkItem>();
        _timers.TakeDue(due);
        due.ForEach(static tick => tick.Execute());
    }
}
