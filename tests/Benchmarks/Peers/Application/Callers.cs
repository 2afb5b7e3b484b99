using System.Diagnostics;

namespace TimeMachine.BenchmarkApplication;

/// <summary>Creates jobs one by one, in a closed loop.</summary>
internal static class Callers
{
    /// <summary>Returns a random time between 24 and 48 hours from now.</summary>
    public static DateTimeOffset Later() => DateTimeOffset.UtcNow.AddDays(1 + Random.Shared.NextDouble());

    /// <summary>Returns the number of created jobs.</summary>
    public static async Task<long> CreateAsync(
        Func<string, DateTimeOffset, Task> create, long callerCount, TimeSpan length)
    {
        var watch = Stopwatch.StartNew();
        var createdCount = 0L;
        await Task.WhenAll(Enumerable.Range(0, (int)callerCount).Select(_ => Task.Run(async () =>
        {
            while (watch.Elapsed < length)
            {
                await create(Handler.TextOf("0", workMs: 0), Later());
                Interlocked.Increment(ref createdCount);
            }
        })));
        return createdCount;
    }
}
