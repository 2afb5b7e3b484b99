using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Timers;
using TimeMachine.Chaos;
using TimeMachine.Chaos.Memory;

namespace TimeMachine.Benchmarks.Schedulers;

/// <summary>One round of one product on a new store. All products go through the same steps.</summary>
internal sealed class ProductRound(IStore store, TimerOptions options, WorkloadResult result)
{
    private const int PerSecondMax = 1_000;
    private const int LeadMs = 2_000;
    private const int BehindMsMax = 5_000;
    private const int RecoveryMsMax = 30_000;
    private const int KillPerSecond = 10;
    private const int KillSeconds = 4;
    private const int LongJobMs = 60_000;

    /// <summary>By then, each product has renewed its hold on the job several times.</summary>
    private const int KillAfterMs = 10_000;
    private readonly ConcurrentDictionary<long, long> _startsUs = new();
    private readonly RunClock _clock = new();
    private long _fillMs;
    private long _storedCount;
    private double _storeMsPerJob;

    public async Task RunAsync()
    {
        using var first = StartApplication();
        result.Notes.Add(await first.ReadReplyAsync());
        if (options.HasLowRatesOnly)
        {
            await MeasureLowRatesAsync(first);
            return;
        }

        if (!options.KillsWorkerOnly)
        {
            await MeasureAloneAsync(first);
        }

        using var second = StartApplication();
        await second.ReadReplyAsync();
        await KillApplicationAsync(first, second);
    }

    private async Task MeasureLowRatesAsync(Application first)
    {
        await FillAsync(first);
        await FinishAsync(await StoreAsync(first, PerSecondMax, options.WarmUpSeconds), patienceMs: 0);
        await TidyAsync(first);
        await MeasureRateAsync(first, perSecond: 10);
        await MeasureRateAsync(first, perSecond: 100);
    }

    private async Task MeasureAloneAsync(Application first)
    {
        await MeasureLowRatesAsync(first);
        await MeasureRateAsync(first, PerSecondMax);

        // The creates come after the rates, because they leave more jobs in a faster product.
        await MeasureCreatesAsync(first);
        await KillStoreAsync(first);
    }

    private async Task FillAsync(Application application)
    {
        const long DayMs = TimeSpan.MillisecondsPerDay;
        var watch = Stopwatch.StartNew();
        _fillMs = _clock.NowMs;
        await application.AskAsync($"store 0 {options.Jobs} {_clock.NowMs + DayMs} {DayMs / options.Jobs} 0");
        _storedCount = options.Jobs;
        _storeMsPerJob = watch.Elapsed.TotalMilliseconds / options.Jobs;
        await application.AskAsync("tidy");
    }

    private async Task MeasureRateAsync(Application application, int perSecond)
    {
        var jobs = await StoreAsync(application, perSecond, options.Seconds);

        // Quartz.NET needs up to a second to find copied rows, and Hangfire starts up to a second early.
        if (_clock.NowMs > jobs.FirstDueMs - 1_000)
        {
            result.Problems.Add(Rows.At(perSecond, "the jobs were stored too late. Is the machine busy?"));
        }

        await _clock.WaitAsync(jobs.FirstDueMs);
        var usage = UsageOf(application);
        await _clock.WaitAsync(jobs.EndMs - 1_000);
        var cpuPercent = usage.PercentOfCore;
        await FinishAsync(jobs, BehindMsMax);
        result.AddUnbounded(Rows.Lateness(perSecond, 50), jobs.LatenessMsAt(50));
        result.AddUnbounded(Rows.Lateness(perSecond, 99), jobs.LatenessMsAt(99));
        result.Add(Rows.Early(perSecond), 100.0 * jobs.EarlyCount / jobs.Count);
        if (perSecond == PerSecondMax)
        {
            result.Add(Rows.Started(perSecond), jobs.StartsPerSecond);
        }

        NoteWorstJob(jobs, perSecond);
        result.Add(Rows.Cpu(perSecond), cpuPercent);
        result.Add(Rows.Memory(perSecond), usage.MemoryMib);
        if (jobs.MissingCount > 0)
        {
            await TidyAsync(application);
        }
    }

    /// <summary>If this time repeats in each round, the cause is the product's upkeep and not the machine.</summary>
    private void NoteWorstJob(DueSeries jobs, int perSecond)
    {
        var worst = $"the worst lateness ({Rows.TextOf(jobs.LatenessMsAt(100))}) was at {SecondOf(jobs.WorstDueMs)}";
        var sample = $"the sample from {SecondOf(jobs.FirstDueMs)} to {SecondOf(jobs.EndMs)} after the fill began";
        result.Notes.Add(Rows.At(perSecond, $"{worst}, in {sample}"));

        string SecondOf(long ms) => $"{(ms - _fillMs) / 1_000.0:F1} s";
    }

    private async Task MeasureCreatesAsync(Application application)
    {
        await application.AskAsync($"create {options.Connections} {options.WarmUp.TotalMilliseconds / 2}");
        var usage = UsageOf(application);
        var reply = await application.AskAsync($"create {options.Connections} {options.Length.TotalMilliseconds}");
        var count = long.Parse(reply, CultureInfo.InvariantCulture);
        result.Add(Rows.Creates, count / usage.Seconds);
        result.Add("CPU of a create, ms", 1_000 * usage.CpuSeconds / count);
    }

    /// <summary>Kills the application that runs a long job, and waits until the other one begins that job.</summary>
    private async Task KillApplicationAsync(Application first, Application second)
    {
        var firstWorks = first.WaitForWorkAsync();
        var secondWorks = second.WaitForWorkAsync();
        await StoreAsync(first, perSecond: 1, seconds: 1, LongJobMs);
        var victim = await Task.WhenAny(firstWorks, secondWorks).Unwrap().WaitAsync(Loops.Patience);
        var again = victim == first ? secondWorks : firstWorks;
        await Task.Delay(KillAfterMs);
        if (again.IsCompleted)
        {
            throw new RunFailedException("the long job started twice before its worker was killed");
        }

        victim.Kill();
        var watch = Stopwatch.StartNew();
        await ((Task)again).WaitAsync(TimeSpan.FromMilliseconds(RecoveryMsMax))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var hasStarted = again.IsCompleted;
        var waitedMs = hasStarted ? watch.Elapsed.TotalMilliseconds : double.PositiveInfinity;
        result.AddUnbounded(Rows.ApplicationKill, waitedMs);
        if (store is NodeStore && !hasStarted)
        {
            result.Problems.Add("the job of a killed worker did not start again");
        }
    }

    private async Task KillStoreAsync(Application application)
    {
        var jobs = await StoreAsync(application, KillPerSecond, KillSeconds);
        await _clock.WaitAsync(jobs.FirstDueMs + 1_000);
        await store.KillAsync();
        await RecoverAsync(jobs);
        result.AddUnbounded(Rows.StoreKill, jobs.LatenessMsAt(100));
    }

    private async Task<DueSeries> StoreAsync(Application application, int perSecond, int seconds, int workMs = 0)
    {
        var count = perSecond * seconds;
        var firstDueMs = _clock.NowMs + LeadMs + (long)(2 * _storeMsPerJob * count);
        var jobs = new DueSeries(_storedCount, count, firstDueMs, 1_000 / perSecond, _startsUs);
        _storedCount += count;
        await application.AskAsync($"store {jobs.First} {count} {firstDueMs} {jobs.GapMs} {workMs}");
        return jobs;
    }

    /// <summary>Waits for the jobs after a kill. Our own nodes must not lose one, or start one early.</summary>
    private async Task RecoverAsync(DueSeries jobs)
    {
        await FinishAsync(jobs, RecoveryMsMax);
        if (store is NodeStore && jobs.MissingCount + jobs.EarlyCount > 0)
        {
            result.Problems.Add($"after a kill, {jobs.MissingCount} jobs were missing and {jobs.EarlyCount} early");
        }
    }

    private async Task FinishAsync(DueSeries jobs, int patienceMs)
    {
        await _clock.WaitAsync(jobs.EndMs);
        await _clock.WaitAsync(() => jobs.MissingCount == 0, patienceMs);
    }

    /// <summary>Removes a backlog until no job has run for a second.</summary>
    private async Task TidyAsync(Application application)
    {
        int startedCount;
        do
        {
            await application.AskAsync("tidy");
            startedCount = _startsUs.Count;
            await Task.Delay(TimeSpan.FromSeconds(1));
        }
        while (_startsUs.Count > startedCount);
    }

    private Application StartApplication() => new([Application.ProgramFile, .. store.Arguments], _startsUs);

    private ProcessUsage UsageOf(Application application) => new(() => store.ProcessIds.Append(application.ProcessId));
}
