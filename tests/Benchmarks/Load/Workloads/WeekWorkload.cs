using System.Text.Json;
using TimeMachine.Client;

namespace TimeMachine.Benchmarks.Load.Workloads;

/// <summary>Stores timers that are due evenly over a week, and expects each of them. A timer that is due is replaced by
/// one for after the run, so the store keeps its size. Nodes may be killed meanwhile.</summary>
internal sealed class WeekWorkload(Target target)
{
    private const string Route = "week";
    private const int UsualJobs = 100_000_000;
    private const int LeadMs = 10_000;
    private const int PeriodCount = 168;
    private const long PeriodMsMin = 10_000;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private readonly int _count = target.Options.Jobs ?? UsualJobs;
    private readonly long _lengthMs = 1_000L * target.Options.WeekSeconds;
    private readonly long _firstMs = JobText.NowMs + LeadMs;
    private Latencies _period = new();

    public async Task RunAsync(WorkloadResult result)
    {
        using var recipient = new Recipient(target.Options.Listen, _count) { Observe = RecordInPeriod };
        await target.PutRouteAsync(Route, recipient.Url);
        var countBefore = await CountReplacementsAsync();

        // The fill begins with the earliest timers, so it stays ahead of those that are due.
        await target.StoreAsync(_count, index => JobText.SpecOf(Route, DueMsOf(index), index + 1));
        result.Add("stored jobs", _count);
        result.Add("fill, s", (JobText.NowMs - _firstMs + LeadMs) / 1_000.0);
        await PrintPeriodAsync();

        await ReplaceAllAsync();
        await TriggerWorkloads.FinishAsync(result, recipient);
        await PrintPeriodAsync();
        result.Add("length, s", _lengthMs / 1_000.0);
        result.AddTimes(recipient.Lateness);
        result.Add("latest job, ms", recipient.Lateness.MsAt(100));
        result.ExpectNone(countBefore + _count - await CountReplacementsAsync(), "replacements are missing");
    }

    private long DueMsOf(int index) => _firstMs + (_lengthMs * index / _count);

    private async Task ReplaceAllAsync()
    {
        var periodMs = Math.Max(PeriodMsMin, _lengthMs / PeriodCount);
        var printedMs = JobText.NowMs;
        var replacedCount = 0;
        while (replacedCount < _count)
        {
            await Task.Delay(Pause);
            var dueCount = (int)Math.Clamp(_count * (JobText.NowMs - _firstMs) / _lengthMs, replacedCount, _count);
            await target.StoreAsync(dueCount - replacedCount, _ => Replacement());
            replacedCount = dueCount;
            if (JobText.NowMs - printedMs >= periodMs)
            {
                printedMs = JobText.NowMs;
                await PrintPeriodAsync();
            }
        }
    }

    private JobSpec Replacement() => JobText.SpecOf(JobText.LaterRoute, JobText.LaterMs() + _lengthMs, 0);

    private void RecordInPeriod(TimeSpan lateness) => Volatile.Read(ref _period).Record(lateness);

    private Task PrintPeriodAsync()
    {
        var times = Interlocked.Exchange(ref _period, new Latencies());
        return Console.Error.WriteLineAsync(
            $"    {TimeProvider.System.GetUtcNow():u}  {times.Count:N0} jobs arrived. Lateness in ms: "
            + $"p50 {times.MsAt(50):F1}, p99 {times.MsAt(99):F1}, worst {times.MsAt(100):F1}");
    }

    private async Task<long> CountReplacementsAsync()
    {
        var request = new RestRequest(HttpMethod.Get, $"/count/{Target.Database}?route={JobText.LaterRoute}");
        var response = await target.Client.SendAsync(request);
        return JsonElement.Parse(response.Body).GetProperty("total").GetInt64();
    }
}
