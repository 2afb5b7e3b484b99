using System.Diagnostics;
using System.Threading.Channels;

namespace TimeMachine.Benchmarks.Load;

/// <summary>Generates load. A request is a function of a client that returns an HTTP status.</summary>
internal static class Loops
{
    /// <summary>If a response takes longer, the benchmark ends with a <see cref="TimeoutException"/>.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    /// <summary>An open loop that is behind its schedule gets this much extra time.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    /// <summary>Runs a closed loop: each client sends its next request when the last one is answered.</summary>
    public static async Task<LoadResult> ClosedAsync<T>(
        IEnumerable<T> clients, TimeSpan length, Func<T, ValueTask<int>> request)
    {
        var (result, watch) = (new LoadResult(), Stopwatch.StartNew());
        await Task.WhenAll(clients.Select(client => Task.Run(async () =>
        {
            do
            {
                var begun = watch.Elapsed;
                result.Record(await request(client), watch.Elapsed - begun);
            }
            while (watch.Elapsed < length);
        }))).WaitAsync(length + Patience);
        result.Elapsed = watch.Elapsed;
        return result;
    }

    /// <summary>Runs an open loop: requests follow a fixed schedule, and latency counts from the scheduled time. A
    /// stall of the server therefore counts for all requests that it delays.</summary>
    public static async Task<LoadResult> OpenAsync<T>(
        IEnumerable<T> clients, TimeSpan length, double perSecond, Func<T, ValueTask<int>> request)
    {
        var (result, watch) = (new LoadResult(), Stopwatch.StartNew());
        var due = Channel.CreateUnbounded<TimeSpan>();
        var schedule = Task.Factory.StartNew(
            () => Schedule(due.Writer, watch, length, perSecond),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
        var senders = clients.Select(async client =>
        {
            // ReadAllAsync would wake all clients for each request.
            while (await due.Reader.ReadAsync() is var intended && intended < length && watch.Elapsed < length + Grace)
            {
                result.Record(await request(client), watch.Elapsed - intended);
            }
        }).ToList();
        var scheduledCount = await schedule;
        senders.ForEach(_ => due.Writer.TryWrite(length));
        await Task.WhenAll(senders).WaitAsync(Patience);
        result.Elapsed = watch.Elapsed;
        result.UnsentCount = scheduledCount - result.Served.Count - result.RefusedCount - result.FailedCount;
        return result;
    }

    private static long Schedule(ChannelWriter<TimeSpan> due, Stopwatch watch, TimeSpan length, double perSecond)
    {
        var count = 0L;
        for (var next = TimeSpan.Zero; next < length; next = TimeSpan.FromSeconds(++count / perSecond))
        {
            while (watch.Elapsed < next)
            {
                Thread.Sleep(1);
            }

            due.TryWrite(next);
        }

        return count;
    }
}
