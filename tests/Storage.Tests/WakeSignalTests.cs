namespace TimeMachine.Storage.Tests;

public sealed class WakeSignalTests
{
    private const int PatienceMs = 300_000;
    private const int TurnCount = 2_000;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Two_threads_that_take_turns_lose_no_signal(bool mayUseFutex)
    {
        WakeSignal[] signals = [new(mayUseFutex), new(mayUseFutex)];
        var turn = 0;

        Thread[] threads = [Start(() => TakeTurns(0)), Start(() => TakeTurns(1))];

        Assert.All(threads, static thread => Assert.True(thread.Join(PatienceMs)));
        Assert.Equal(TurnCount, turn);

        void TakeTurns(int own)
        {
            for (var next = own; next < TurnCount; next += 2)
            {
                for (signals[own].Reset(); Volatile.Read(ref turn) != next; signals[own].Reset())
                {
                    signals[own].Wait(TimeSpan.FromHours(1));
                }

                Interlocked.Increment(ref turn);
                signals[1 - own].Set();
            }
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_wait_ends_without_a_signal(bool mayUseFutex)
    {
        var thread = Start(() => new WakeSignal(mayUseFutex).Wait(TimeSpan.FromMicroseconds(300)));

        Assert.True(thread.Join(PatienceMs));
    }

    private static Thread Start(ThreadStart work)
    {
        var thread = new Thread(work) { IsBackground = true };
        thread.Start();
        return thread;
    }
}
