using TimeMachine.Silo.Hosting;

namespace TimeMachine.Silo.Tests.Hosting;

public sealed class RestTrafficTests
{
    [Theory]
    [InlineData("/readyz", 100, 0)]
    [InlineData("/job/shop/orders", 0, 100)]
    [InlineData("/job/shop/orders", 3, 400)]
    [InlineData("/job/shop/orders", 100, 2_000)]
    public async Task A_stopping_node_waits_while_requests_arrive_but_not_for_ever(
        string path, int laterRequests, int waitedMs)
    {
        var time = new PassingTime();
        var traffic = new RestTraffic(time);
        traffic.Note(path);
        time.AfterWait = () => traffic.Note(laterRequests-- > 0 ? path : "/livez");

        await traffic.WaitUntilQuietAsync(TestContext.Current.CancellationToken);

        Assert.Equal(waitedMs, time.Waited.TotalMilliseconds);
    }

    /// <summary>A clock on which each wait passes at once.</summary>
    private sealed class PassingTime : TimeProvider
    {
        private readonly InstantTime _timers = new();

        public TimeSpan Waited { get; private set; }

        public Action? AfterWait { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => TimeSpan.TicksPerHour + Waited.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Waited += dueTime;
            AfterWait?.Invoke();
            return _timers.CreateTimer(callback, state, dueTime, period);
        }
    }
}
