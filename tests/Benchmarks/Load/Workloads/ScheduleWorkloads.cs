using System.Diagnostics;
using System.Globalization;
using TimeMachine.Client;

namespace TimeMachine.Benchmarks.Load.Workloads;

/// <summary>The workloads in which schedules create the jobs.</summary>
internal static class ScheduleWorkloads
{
    private const int EverySecondCount = 1_000;
    private const int SameMinuteCount = 100_000;
    private const int StoredCount = 1_000_000;
    private const int HealthyCount = 100;
    private const int SampleCount = 1_000;
    private const int MinutesPerDay = 1_440;
    private static readonly string[] Zones = ["Europe/Berlin", "America/New_York", "Asia/Tokyo", "Australia/Sydney"];

    public static Task EverySecondAsync(Target target, WorkloadResult result) =>
        MeasureEverySecondAsync(target, result, target.Options.Schedules ?? EverySecondCount);

    /// <summary>Measures schedules that run every second, beside very many that run once a day.</summary>
    public static async Task StoredAsync(Target target, WorkloadResult result)
    {
        var (count, watch) = (target.Options.Schedules ?? StoredCount, Stopwatch.StartNew());
        await PutAsync(target, count, static i => SpecOf(JobText.LaterRoute, i) with
        {
            Cron = $"{i % 60} {i % MinutesPerDay / 60} * * *",
            TimeZone = Zones[i / MinutesPerDay % Zones.Length],
            Jitter = TimeSpan.FromMinutes(1),
        });
        result.Add("stored, schedules/s", count / watch.Elapsed.TotalSeconds);
        await MeasureEverySecondAsync(target, result, EverySecondCount);
        result.AddMemory(await NodeCosts.ReadAsync(target));
    }

    /// <summary>Measures schedules with the same time, which jitter spreads over a minute.</summary>
    public static async Task SameMinuteAsync(Target target, WorkloadResult result)
    {
        var count = target.Options.Schedules ?? SameMinuteCount;
        var firstMs = await ChooseStartAsync(target, count);
        using var recipient = await PutSameTimeAsync(target, firstMs, count, TimeSpan.FromMinutes(1));
        await MeasureAsync(target, result, firstMs, recipient);
    }

    /// <summary>Measures the schedules of a healthy route, while very many of another are due at one instant.</summary>
    public static async Task HerdAsync(Target target, WorkloadResult result)
    {
        var count = target.Options.Schedules ?? SameMinuteCount;
        var firstMs = await ChooseStartAsync(target, count + HealthyCount);
        using var herd = await PutSameTimeAsync(target, firstMs, count, TimeSpan.Zero);

        // A schedule with the herd's database and instant would be a part of the herd.
        using var healthy = await PutEverySecondAsync(target, firstMs + 1, HealthyCount);
        await TriggerWorkloads.MeasureHerdAsync(target, result, firstMs, herd, healthy);
    }

    private static async Task MeasureEverySecondAsync(Target target, WorkloadResult result, int count)
    {
        var firstMs = await ChooseStartAsync(target, count);
        using var recipient = await PutEverySecondAsync(target, firstMs, count);
        await MeasureAsync(target, result, firstMs, recipient);
    }

    private static async Task MeasureAsync(Target target, WorkloadResult result, long firstMs, Recipient recipient)
    {
        await TriggerWorkloads.WaitForStartAsync(result, firstMs);
        var before = await NodeCosts.ReadAsync(target);
        await TriggerWorkloads.FinishAsync(result, recipient);
        result.AddTimes(recipient.Lateness);
        result.AddCosts((await NodeCosts.ReadAsync(target)).Since(before), recipient.Lateness.Count);
    }

    /// <summary>Creates schedules that are spread evenly over each second, and end after the measurement.</summary>
    private static async Task<Recipient> PutEverySecondAsync(Target target, long firstMs, int count)
    {
        var seconds = target.Options.Seconds;
        var recipient = new Recipient(target.Options.Listen, count * seconds)
        {
            IndexOf = (number, dueMs) => number - 1 + ((dueMs - firstMs) / 1_000 * count),
        };
        await target.PutRouteAsync("due", recipient.Url);
        await PutAsync(target, count, i => SpecOf("due", i) with
        {
            Every = TimeSpan.FromSeconds(1),
            StartAt = DateTimeOffset.FromUnixTimeMilliseconds(firstMs + (i * 1_000L / count)),
            Count = seconds,
        });
        return recipient;
    }

    /// <summary>Creates daily schedules that all have their next time at a whole second.</summary>
    private static async Task<Recipient> PutSameTimeAsync(Target target, long atMs, int count, TimeSpan jitter)
    {
        var recipient = new Recipient(target.Options.Listen, count);
        await target.PutRouteAsync("herd", recipient.Url);
        var cron = DateTimeOffset.FromUnixTimeMilliseconds(atMs).ToString("s m H * * *", CultureInfo.InvariantCulture);
        await PutAsync(target, count, i => SpecOf("herd", i) with { Cron = cron, Jitter = jitter });
        return recipient;
    }

    /// <summary>Returns a whole second by which a number of schedules will be stored, judged by a sample.</summary>
    private static async Task<long> ChooseStartAsync(Target target, int count)
    {
        var (sampleCount, watch) = (Math.Min(count, SampleCount + (count / 10)), Stopwatch.StartNew());
        await PutAsync(target, sampleCount, static i => SpecOf(JobText.LaterRoute, i) with { Cron = "@yearly" });
        return (JobText.NowMs + 4_000 + (3 * watch.ElapsedMilliseconds * count / sampleCount / 2)) / 1_000 * 1_000;
    }

    private static Task PutAsync(Target target, int count, Func<int, ScheduleSpec> specAt) => Parallel.ForAsync(
        0,
        count,
        new ParallelOptions { MaxDegreeOfParallelism = RawLimits.Clients },
        async (i, token) =>
            await target.Client.Schedules(Target.Collection).PutAsync(specAt(i), cancellationToken: token));

    private static ScheduleSpec SpecOf(string route, int index) =>
        new() { Id = JobText.NewId(), Route = route, Meta = JobText.MetaOf(index + 1) };
}
