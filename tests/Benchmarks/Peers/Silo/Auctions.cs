using System.Diagnostics;

namespace TimeMachine.BenchmarkSilo;

/// <summary>A series of grains with evenly spaced numbers, and the times of their deadlines.</summary>
internal sealed record Auctions(string Type, long First, long Step, int Count, long FirstDueMs, long GapMs)
{
    public GrainId IdAt(int index) => GrainId.Create(Type, $"{First + (index * Step)}");

    public DateTimeOffset DueAt(int index) => DateTimeOffset.FromUnixTimeMilliseconds(FirstDueMs + (index * GapMs));

    /// <summary>Calls each grain once, in a closed loop, unless the time runs out.</summary>
    /// <returns>The latency of each call, in us.</returns>
    public async Task<IEnumerable<long>> CallAsync(Func<int, Task> call, int callerCount, TimeSpan limit)
    {
        var watch = Stopwatch.StartNew();
        var latenciesUs = new long[Count];
        var takenCount = 0;
        await Task.WhenAll(Enumerable.Range(0, callerCount).Select(_ => Task.Run(async () =>
        {
            while (watch.Elapsed < limit && Interlocked.Increment(ref takenCount) - 1 is var index && index < Count)
            {
                var begun = watch.Elapsed;
                await call(index);
                latenciesUs[index] = (long)(watch.Elapsed - begun).TotalMicroseconds;
            }
        })));
        return latenciesUs.Take(takenCount);
    }
}
