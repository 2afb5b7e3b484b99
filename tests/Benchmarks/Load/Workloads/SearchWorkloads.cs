using System.Diagnostics;
using System.Text;
using System.Text.Json;

namespace TimeMachine.Benchmarks.Load.Workloads;

/// <summary>Measures an operator's questions and a bulk operation in a large database.</summary>
internal static class SearchWorkloads
{
    private const string Database = Target.Database;
    private const int StoredJobs = 10_000_000;
    private const int FewJobs = 1_000;
    private const int DeadJobs = 5;
    private const int Repeats = 5;
    private const int TriggersPerSecond = 100;
    private const long HourMs = TimeSpan.MillisecondsPerHour;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    public static async Task RunAsync(Target target, WorkloadResult result)
    {
        using var clients = target.Connect(1);
        var (client, count, nowMs) = (clients[0], target.Options.Jobs ?? StoredJobs, JobText.NowMs);
        await StoreFewAsync(target, client);
        var watch = Stopwatch.StartNew();
        await target.StoreAsync(count, static _ => JobText.LaterSpec());
        result.Add("stored, jobs/s", count / watch.Elapsed.TotalSeconds);

        // The server has closed the first connection while it was idle.
        using var later = target.Connect(1);
        await AskAsync(later[0], result, nowMs);
        await CancelTenthAsync(target, later[0], result, nowMs);
        result.AddMemory(await NodeCosts.ReadAsync(target));
    }

    /// <summary>Stores the jobs that the questions must find: some dead ones, and some with a tag that are due in half
    /// an hour.</summary>
    private static async Task StoreFewAsync(Target target, RawConnection client)
    {
        var route = $$"""{"webhook_url":"{{target.Urls[0]}}nothing","attempts_max":1}""";
        await SendAsync(client, $"PUT /route/{Database}/failing", route);
        var dead = Enumerable.Range(0, DeadJobs).Select(static _ => JobText.Of("failing", JobText.NowMs, 0));
        var tagged = Enumerable.Range(0, FewJobs).Select(static _ =>
            JobText.Tagged(JobText.Of(JobText.LaterRoute, JobText.NowMs + (HourMs / 2), 0), customer: 7));
        await SendAsync(client, Target.CreateMany, JobText.ArrayOf(dead.Concat(tagged)));
    }

    private static async Task AskAsync(RawConnection client, WorkloadResult result, long nowMs)
    {
        var (window, hour) = ($"due_from={nowMs}&due_to={nowMs + HourMs}", nowMs / HourMs * HourMs);
        var days = $"due_from={hour}&due_to={hour + (72 * HourMs)}&step_ms={HourMs}";
        (string Name, string Path, Func<JsonElement, bool> IsRight)[] questions =
        [
            ("failing routes", $"/activity/{Database}", json => Text(json, "routes", "id") == "failing"),
            ("counts by state", $"/count/{Database}", json => Number(json.GetProperty("states"), "dead") == DeadJobs),
            ("dead jobs", $"/job/{Database}?state=dead", json => Length(json, "jobs") == DeadJobs),
            ("next hour, first page", $"/job/{Database}?{window}", json => Length(json, "jobs") == 100),
            ("next hour, count", $"/count/{Database}?{window}", json => Number(json, "total") >= FewJobs),
            ("three days by hour", $"/count/{Database}/due?{days}", json => json.GetProperty("exact").GetBoolean()),
            ("jobs of a customer", $"/job/{Database}?tags=customer=7", json => Length(json, "jobs") == 100),
        ];
        foreach (var (name, path, isRight) in questions.SelectMany(question => Enumerable.Repeat(question, Repeats)))
        {
            var watch = Stopwatch.StartNew();
            var json = await SendAsync(client, $"GET {path}");
            result.Add($"{name}, ms", watch.Elapsed.TotalMilliseconds);
            result.ExpectNone(isRight(json) ? 0 : 1, $"wrong answers for {name}");
        }

        var since = $$"""{"finished_from":{{nowMs - TimeSpan.MillisecondsPerDay}}}""";
        var redriven = await OperateAsync(client, result, "redrive of the dead jobs", "redrive", since);
        var customer = """{"tags":{"customer":"7"}}""";
        var cancelled = await OperateAsync(client, result, "cancel of a customer", "cancel", customer);
        result.ExpectNone(DeadJobs + FewJobs - redriven - cancelled, "jobs were not changed");
    }

    /// <summary>Cancels the tenth of the stored jobs that is due first, while another route triggers.</summary>
    private static async Task CancelTenthAsync(Target target, RawConnection client, WorkloadResult result, long nowMs)
    {
        var (firstMs, count) = (JobText.NowMs + 3_000, TriggersPerSecond * target.Options.Seconds);
        using var recipient = await TriggerWorkloads.StoreAsync(target, "due", firstMs, TriggersPerSecond, count);
        await TriggerWorkloads.WaitForStartAsync(result, firstMs);

        // The due times spread over a day, and moved while the jobs were stored.
        var (fromMs, toMs) = (nowMs + TimeSpan.MillisecondsPerDay, JobText.NowMs + (264 * HourMs / 10));
        var window = $$"""{"due_from":{{fromMs}},"due_to":{{toMs}}}""";
        result.Add("large cancel, jobs", await OperateAsync(client, result, "large cancel", "cancel", window));
        await TriggerWorkloads.FinishAsync(result, recipient);
        result.AddTimes(recipient.Lateness);
    }

    /// <summary>Runs a bulk operation to its end, and returns the number of jobs that it has changed.</summary>
    private static async Task<long> OperateAsync(
        RawConnection client, WorkloadResult result, string name, string action, string filter)
    {
        var (body, watch) = ($$"""{"action":"{{action}}","filter":{{filter}}}""", Stopwatch.StartNew());
        var json = await SendAsync(client, $"POST /operation/{Database}", body);
        while (json.GetProperty("state").GetString() == "running")
        {
            await Task.Delay(PollInterval);
            json = await SendAsync(client, $"GET /operation/{Database}/{json.GetProperty("id").GetString()}");
        }

        result.Add($"{name}, ms", watch.Elapsed.TotalMilliseconds);
        return Number(json, "changed");
    }

    private static async Task<JsonElement> SendAsync(RawConnection client, string request, string body = "")
    {
        var status = await client.SendAsync(request, body);
        return status is 200 or 201
            ? JsonElement.Parse(client.Body)
            : throw new HttpRequestException($"{request} got {status}: {Encoding.UTF8.GetString(client.Body)}");
    }

    private static long Number(JsonElement json, string field) => json.GetProperty(field).GetInt64();

    private static int Length(JsonElement json, string field) => json.GetProperty(field).GetArrayLength();

    private static string? Text(JsonElement json, string list, string field) =>
        json.GetProperty(list)[0].GetProperty(field).GetString();
}
