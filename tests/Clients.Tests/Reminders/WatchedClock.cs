using System.Threading.Channels;

namespace TimeMachine.Clients.Tests.Reminders;

/// <summary>Lets a test wait until a timer is set, before it moves the clock.</summary>
internal sealed class WatchedClock(TimeProvider clock) : TimeProvider
{
    private readonly Channel<TimeSpan> _dueTimes = Channel.CreateUnbounded<TimeSpan>();

    public override long TimestampFrequency => clock.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

    public override long GetTimestamp() => clock.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = clock.CreateTimer(callback, state, dueTime, period);
        _dueTimes.Writer.TryWrite(dueTime);
        return timer;
    }

    public Task WaitForTimerAsync(TimeSpan dueTime) =>
        _dueTimes.Reader.ReadAllAsync().ContainsAsync(dueTime).AsTask().WaitAsync(TimeSpan.FromMinutes(5));
}
