using TimeMachine.Storage;

namespace TimeMachine.Grains.Hosting;

/// <summary>The machine's clock, with one thread for the <see cref="PeriodicTimers"/> of a process.</summary>
/// <remarks>The timers of .NET follow a coarse clock. They often wake too early and sleep again, so one tick wakes
/// threads several times. Timers without a period, such as the time limits of requests, stay with .NET.</remarks>
public sealed class ProcessClock : TimeProvider
{
    private readonly WakeSignal _changed = new();
    private readonly PeriodicTimers _timers;

    /// <summary>Starts the thread, which runs until the process ends.</summary>
    public ProcessClock()
    {
        _timers = new PeriodicTimers(System, _changed.Set);
        new Thread(Run) { Name = "periodic timers", IsBackground = true }.Start();
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        period > TimeSpan.Zero
            ? _timers.Add(() => callback(state), dueTime, period)
            : base.CreateTimer(callback, state, dueTime, period);

    private void Run()
    {
        var due = new List<IThreadPoolWorkItem>();
        while (true)
        {
            _changed.Reset();
            _timers.TakeDue(due);
            due.ForEach(static tick => ThreadPool.UnsafeQueueUserWorkItem(tick, preferLocal: false));
            due.Clear();
            _changed.Wait(_timers.Pause);
        }
    }
}
