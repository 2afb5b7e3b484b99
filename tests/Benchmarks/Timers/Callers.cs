using System.Diagnostics;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Timers;

/// <summary>A closed loop that keeps its rate if a node aborts or the jobs run out.</summary>
internal sealed class Callers(WatchedCluster nodes, int count)
{
    /// <summary>Repeats a step, and returns the steps a second.</summary>
    public async Task<double> RepeatAsync(
        TimeSpan length, Func<RawConnection, ValueTask<int>> step, long stepsMax = long.MaxValue)
    {
        nodes.RequireRunning();
        var watch = Stopwatch.StartNew();
        var begunCount = 0L;
        var doneCount = 0L;
        var lastDone = length;
        try
        {
            await nodes.RunClientsAsync(count, async (connection, _) =>
            {
                while (watch.Elapsed < length && Interlocked.Increment(ref begunCount) <= stepsMax)
                {
                    await step(connection);
                    Interlocked.Increment(ref doneCount);
                    lastDone = watch.Elapsed;
                }
            });
        }
        catch (RunFailedException) when (nodes.HasEnded)
        {
            await Console.Error.WriteLineAsync($"  a process has ended after {doneCount:N0} steps");
        }

        return doneCount / lastDone.TotalSeconds;
    }
}
