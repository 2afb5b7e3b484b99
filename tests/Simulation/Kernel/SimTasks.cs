using TimeMachine.Simulation.Clocks;

namespace TimeMachine.Simulation.Kernel;

/// <summary>Runs asynchronous code in virtual time. Each continuation is an event of the world, so a seed keeps its
/// trace. Checks the rule <c>left-thread</c>: no continuation runs on the thread pool.</summary>
public sealed class SimTasks : SynchronizationContext, IEventTarget, IChecker
{
    private readonly World _world;
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private readonly List<Task> _started = [];
    private volatile bool _hasLeftThread;

    public SimTasks(World world)
    {
        _world = world;
        Time = new TrueTime(world);
        world.AddChecker(this);
    }

    public int Address => -16;

    /// <summary>The true time. It has no timers.</summary>
    public TimeProvider Time { get; }

    /// <summary>Starts a task. If it fails, the run has a violation.</summary>
    public T Start<T>(Func<T> start)
        where T : Task
    {
        T task = null!;
        RunInside(_ => task = start(), null);
        _started.Add(task);
        return task;
    }

    public Task DelayAsync(long delayUs)
    {
        var done = new TaskCompletionSource();
        Schedule(delayUs, _ => done.SetResult(), null);
        return done.Task;
    }

    /// <summary>Call it where the product's code reaches the simulator.</summary>
    /// <exception cref="InvalidOperationException">The caller is on another thread.</exception>
    public void RequireOwnThread()
    {
        if (!IsOwnThread())
        {
            throw new InvalidOperationException("The product's code has left the simulator's thread.");
        }
    }

    public override void Post(SendOrPostCallback d, object? state)
    {
        if (IsOwnThread())
        {
            Schedule(0, d, state);
        }
    }

    public void OnEvent(in SimEvent simEvent)
    {
        var (callback, state) = (Continuation)simEvent.Payload!;
        RunInside(callback, state);
        _started.Find(static task => task.IsFaulted)?.GetAwaiter().GetResult();
        _started.RemoveAll(static task => task.IsCompleted);
    }

    public void AfterEvent(World world, int address)
    {
        if (_hasLeftThread)
        {
            world.Violate("left-thread", "a continuation ran on another thread, so the seed cannot be replayed");
        }
    }

    public void AtEnd(World world) => AfterEvent(world, Address);

    private bool IsOwnThread()
    {
        var isOwn = Environment.CurrentManagedThreadId == _thread;
        if (!isOwn)
        {
            _hasLeftThread = true;
        }

        return isOwn;
    }

    private void Schedule(long delayUs, SendOrPostCallback callback, object? state) =>
        _world.Schedule(_world.NowUs + delayUs, this, 0, 0, new Continuation(callback, state));

    private void RunInside(SendOrPostCallback callback, object? state)
    {
        var outer = Current;
        SetSynchronizationContext(this);
        try
        {
            callback(state);
        }
        finally
        {
            SetSynchronizationContext(outer);
        }
    }

    private sealed record Continuation(SendOrPostCallback Callback, object? State);

    private sealed class TrueTime(World world) : TimeProvider
    {
        public override long TimestampFrequency => 1_000_000;

        public override long GetTimestamp() => world.NowUs;

        public override DateTimeOffset GetUtcNow() =>
            DateTimeOffset.FromUnixTimeMilliseconds(SimClock.TrueWall(world).Value);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            throw new NotSupportedException("The simulated code uses no timers.");
    }
}
