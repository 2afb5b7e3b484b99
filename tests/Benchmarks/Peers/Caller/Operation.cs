using System.Diagnostics;

namespace TimeMachine.BenchmarkCaller;

/// <summary>What the callers repeat.</summary>
/// <param name="Call">Makes the call with a number, and returns how many calls or jobs it stands for.</param>
internal sealed record Operation(Func<int, Task<int>> Call)
{
    /// <summary>Runs before the clock starts.</summary>
    public Func<Task> Begin { get; init; } = static () => Task.CompletedTask;

    public static Operation Of(Func<int, Task> call, int jobCount = 1) => new(async number =>
    {
        await call(number);
        return jobCount;
    });

    /// <summary>Checks each result, so that a call that does nothing cannot count as fast.</summary>
    public static Operation Expecting<T>(T expected, Func<int, Task<T>> call) => Of(async number =>
    {
        var result = await call(number);
        if (!Equals(result, expected))
        {
            throw new InvalidOperationException($"Call {number} returned {result} instead of {expected}.");
        }
    });

    /// <summary>Returns an operation that counts the jobs of a backlog, from the time at which the first has run.
    /// </summary>
    public static Operation Backlog(Func<Task> release, SemaphoreSlim handled) => Of(_ => handled.WaitAsync()) with
    {
        Begin = async () =>
        {
            await release();
            await handled.WaitAsync();
            handled.Release();
        },
    };

    public async Task<(int Count, TimeSpan Elapsed)> RunAsync(Sample sample)
    {
        await Begin();
        var (callCount, doneCount, watch) = (0, 0, Stopwatch.StartNew());
        await Task.WhenAll(Enumerable.Range(0, sample.Callers).Select(_ => Task.Run(async () =>
        {
            while (watch.Elapsed < sample.Length && Volatile.Read(ref doneCount) < sample.Count
                && Interlocked.Increment(ref callCount) is var next && next <= sample.Count)
            {
                Interlocked.Add(ref doneCount, await Call(next - 1));
            }
        })));
        return (doneCount, watch.Elapsed);
    }
}
