using TimeMachine.Benchmarks.Schedulers;
using TimeMachine.Benchmarks.Timers;
using TimeMachine.BenchmarkSilo;

namespace TimeMachine.Benchmarks.Deadlines;

/// <summary>Measures deadlines and ticks that are due at a steady rate, also while a silo is killed.</summary>
/// <param name="isOurs">Whether a lost or early deadline fails the benchmark.</param>
internal sealed class FiringSteps(
    Silos silos, Meter meter, OperationSteps operations, TimerOptions options, bool isOurs)
{
    private const int WarmUpCount = 5 * Pace.PerSecond;
    private const int KillAfterMs = 3_000;
    private const int PollMs = 250;

    /// <summary>After two periods of a deadline's reminder, a missing deadline counts as lost.</summary>
    private const int WaitMsMax = 2 * Pace.DeadlinePeriodMs;

    private int Count => options.Seconds * Pace.PerSecond;

    public async Task WarmUpAsync()
    {
        var deadlines = operations.NewDueSoon(WarmUpCount, WarmUpCount);
        await silos.CallAsync("set", deadlines);
        Check("the warm-up", await WaitForAsync(deadlines, WaitMsMax));
    }

    public async Task MeasureDeadlinesAsync()
    {
        var deadlines = operations.NewDueSoon(Count, Count);
        await silos.CallAsync("set", deadlines);
        await MeasureAsync("trigger", deadlines, WaitMsMax);
    }

    /// <summary>The first period is a warm-up.</summary>
    public async Task MeasureTicksAsync()
    {
        // The reminders go on ticking until they are removed, and later deadlines must not have those numbers.
        var numbers = operations.NewDueSoon(Count + (WaitMsMax / Pace.GapMs), Pace.TicksPerPeriod);
        var reminders = numbers with { Count = Pace.TicksPerPeriod };
        await silos.CallAsync("repeat", reminders);
        await MeasureAsync(
            "periodic tick", new Series(reminders.First + reminders.Count, Count, reminders.EndMs), Pace.TickPeriodMs);
        await silos.CallAsync("cancel", reminders);
    }

    public async Task MeasureKillAsync(bool hasReminders)
    {
        const string Name = "a silo is killed";
        var deadlines = operations.NewDueSoon(2 * Count, 2 * Count);
        await silos.CallAsync("set", deadlines);
        await DelayUntilAsync(deadlines.FirstDueMs + KillAfterMs);
        var repeatsBefore = silos.RepeatCount;
        silos.KillLast();

        // A reminder that the killed silo has run, but not removed, ticks again after its period.
        await Task.Delay(Pace.DeadlinePeriodMs + 1_000);
        var arrivals = await WaitForAsync(deadlines, WaitMsMax);
        meter.Add($"{Name}: deadlines lost, of {deadlines.Count:N0}", arrivals.MissingCount);
        if (hasReminders)
        {
            var lostCount = arrivals.CountLaterThan(Pace.DeadlinePeriodMs - 100);
            meter.Add($"{Name}: first ticks lost", lostCount);
            meter.Result.ExpectNone(isOurs ? lostCount : 0, $"first ticks were lost ({Name})");
        }

        meter.Add($"{Name}: deadlines repeated", silos.RepeatCount - repeatsBefore);
        meter.Add($"{Name}: deadlines over a second late", arrivals.CountLaterThan(1_000));
        meter.Add($"{Name}: worst lateness, s", arrivals.LatenessMsAt(100) / 1_000);
        Check(Name, arrivals);
    }

    private static Task DelayUntilAsync(long timeMs) => Task.Delay((int)Math.Max(0, timeMs - Pace.NowMs));

    private async Task MeasureAsync(string name, Series due, int waitMsMax)
    {
        meter.Result.ExpectNone(Math.Max(0, Pace.NowMs - due.FirstDueMs), $"ms of the sample '{name}' were missed");
        await DelayUntilAsync(due.FirstDueMs);
        var repeatsBefore = silos.RepeatCount;
        await meter.AddCpuAsync(name, async () =>
        {
            // Periodic ticks continue during a wait for late ones, and their CPU is included.
            var countBefore = silos.ArrivalCount;
            await WaitForAsync(due, waitMsMax);
            return silos.ArrivalCount - countBefore;
        });
        var arrivals = silos.ArrivalsOf(due);
        meter.Add($"{name}: a second", arrivals.StartsPerSecond);
        meter.Add($"{name}: p50 lateness, ms", arrivals.LatenessMsAt(50));
        meter.Add($"{name}: p99 lateness, ms", arrivals.LatenessMsAt(99));
        meter.Add($"{name}: worst lateness, ms", arrivals.LatenessMsAt(100));
        meter.Add($"{name}: lost", arrivals.MissingCount);
        meter.Add($"{name}: early", arrivals.EarlyCount);
        meter.Add($"{name}: repeated", silos.RepeatCount - repeatsBefore);
        Check(name, arrivals);
    }

    private async Task<DueSeries> WaitForAsync(Series due, int waitMsMax)
    {
        await DelayUntilAsync(due.EndMs);
        do
        {
            await Task.Delay(PollMs);
        }
        while (silos.ArrivalsOf(due).MissingCount > 0 && Pace.NowMs < due.EndMs + waitMsMax);

        return silos.ArrivalsOf(due);
    }

    private void Check(string name, DueSeries arrivals)
    {
        if (isOurs)
        {
            meter.Result.ExpectNone(arrivals.MissingCount, $"were lost ({name})");
            meter.Result.ExpectNone(arrivals.EarlyCount, $"were early ({name})");
        }
    }
}
