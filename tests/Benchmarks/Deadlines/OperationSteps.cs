using System.Diagnostics;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Timers;
using TimeMachine.BenchmarkSilo;

namespace TimeMachine.Benchmarks.Deadlines;

/// <summary>Starts the silos, and measures the calls with which grains set, move, read and cancel deadlines.</summary>
internal sealed class OperationSteps(Silos silos, Meter meter, TimerOptions options, bool hasReminders)
{
    /// <summary>The number of operations that each need their own sample of the stored deadlines.</summary>
    public const int StoredSamples = 4;

    private const int WarmUpGrains = 2_000;
    private static readonly TimeSpan WarmUpListing = TimeSpan.FromSeconds(1);
    private long _nextNumber = options.Jobs;
    private double _setMs;

    public static long TomorrowMs => Pace.NowMs + TimeSpan.MillisecondsPerDay;

    /// <summary>Returns unused grains, whose first deadline leaves time to set all of them.</summary>
    /// <param name="setCount">How many of them will be set. The other numbers are those of later ticks.</param>
    public Series NewDueSoon(int count, int setCount) =>
        New(count) with { FirstDueMs = Pace.NowMs + 1_500 + (long)(2 * setCount * _setMs) };

    public async Task StartSilosAsync()
    {
        foreach (var silo in (string[])["first", "second"])
        {
            var watch = Stopwatch.StartNew();
            await silos.AddAsync();
            await silos.CallAsync("set-when-ready", New(options.Connections));
            meter.Add($"start of the {silo} silo, until deadlines are set, s", watch.Elapsed.TotalSeconds);
        }
    }

    public async Task WarmUpAsync(Func<Task> fire)
    {
        var watch = Stopwatch.StartNew();
        var grains = New(WarmUpGrains);
        await RunEachOperationAsync(grains);
        await fire();
        while (watch.Elapsed < options.WarmUp)
        {
            await RunEachOperationAsync(grains);
        }

        await meter.AddRestAsync();
    }

    public async Task MeasureAsync()
    {
        var fresh = New(options.Operations);
        await MeasureAsync("an empty call", "ping", fresh);
        await MeasureAsync("set", "set", fresh);
        await MeasureAsync("move", "move", StoredSample(0));
        await MeasureAsync("cancel", "cancel", StoredSample(1));
        await MeasureAsync("read", "read", StoredSample(2));
        if (hasReminders)
        {
            await MeasureAsync("`GetReminders`", "list", StoredSample(3));
        }

        _setMs = 1_000 / meter.Result.MedianOf("set: a second");
    }

    private Series New(int count)
    {
        _nextNumber += count;
        return new Series(_nextNumber - count, count, TomorrowMs);
    }

    /// <summary>Returns grains that are spread over the whole fill, and that no other sample contains.</summary>
    private Series StoredSample(int index) =>
        new(index, options.Operations, TomorrowMs) { Step = options.Jobs / options.Operations };

    private async Task RunEachOperationAsync(Series grains)
    {
        await silos.CallAsync("ping", grains);
        var watch = Stopwatch.StartNew();
        await silos.CallAsync("set", grains);
        _setMs = watch.Elapsed.TotalMilliseconds / grains.Count;
        await silos.CallAsync("move", grains);
        await silos.CallAsync("read", grains);
        if (hasReminders)
        {
            await silos.CallAsync("list", grains, WarmUpListing);
        }

        await silos.CallAsync("cancel", grains);
    }

    private async Task MeasureAsync(string name, string operation, Series grains)
    {
        // Activations cost the same with each product, and would bring all ratios closer to 1.
        await silos.CallAsync("ping", grains);
        var latencies = new Latencies();
        await meter.AddCpuAsync(name, async () =>
        {
            var watch = Stopwatch.StartNew();
            latencies = await silos.CallAsync(operation, grains, options.Length);
            meter.Add($"{name}: a second", latencies.Count / watch.Elapsed.TotalSeconds);
            return latencies.Count;
        });
        if (operation is "read" or "cancel")
        {
            meter.Add($"{name}: p50 latency, ms", latencies.MsAt(50));
            meter.Add($"{name}: p99 latency, ms", latencies.MsAt(99));
        }
    }
}
