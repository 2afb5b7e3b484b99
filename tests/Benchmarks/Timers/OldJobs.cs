using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>Reads and cancels stored jobs in a scattered order.</summary>
internal sealed class OldJobs(WatchedCluster nodes, SeededJobs jobs, int count)
{
    private const int WarmUpJobs = 5_000;
    private long _cancelledCount;

    public long LeftCount => count - _cancelledCount;

    /// <summary>Lets the runtime optimize reads and cancels, on a few jobs of another collection.</summary>
    public static async Task WarmUpAsync(Trial trial, TimerOptions options)
    {
        var few = new SeededJobs("warm-up", options.MetaBytes, options.Seed);
        await trial.PutRouteAsync(few);
        var stepCount = 0;
        await new Callers(trial.Nodes, options.Connections).RepeatAsync(options.WarmUp, async connection =>
        {
            var number = Interlocked.Increment(ref stepCount) % WarmUpJobs;
            await trial.Nodes.SendAsync(connection, $"PUT {few.PathOf(number)}", few.JsonOf(number));
            await trial.Nodes.SendAsync(connection, $"GET {few.PathOf(number)}");
            return await trial.Nodes.SendAsync(connection, $"DELETE {few.PathOf(number)}", allowed: 409);
        });
    }

    public ValueTask<int> ReadAsync(RawConnection connection) =>
        nodes.SendAsync(connection, $"GET {jobs.PathOf(Random.Shared.Next(count))}");

    public ValueTask<int> CancelAsync(RawConnection connection)
    {
        var number = SeededJobs.Scatter(Interlocked.Increment(ref _cancelledCount), count);
        return nodes.SendAsync(connection, $"DELETE {jobs.PathOf(number)}");
    }
}
