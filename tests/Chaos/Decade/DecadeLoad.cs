using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using TimeMachine.Chaos.Lanes;
using TimeMachine.Chaos.Soak;

namespace TimeMachine.Chaos.Decade;

/// <summary>Stores and receives the jobs of the run. They are due a few seconds after a quarter has begun, so a job
/// that is sent at the step is early.</summary>
internal sealed class DecadeLoad(AgingCluster aging, int quarterCount, int seed)
{
    /// <summary>Finished jobs stay for 400 days, so those of this many quarters can be read.</summary>
    private const int RetainedQuarters = 5;

    private const string Database = RunJobs.Database;
    private const string Tenant = "tenant-";
    private const int DueAfterMs = 2_000;
    private const int OldCount = 2_000;
    private const int WebhookCount = 200;
    private const int PulledCount = 20;
    private const int LaneLength = 10;
    private const int FewCount = 3;
    private const int MetaBytes = 200;

    // The routes. Except in a lane, a job's id begins with its route.
    private const string Webhook = "webhook";
    private const string Pulled = "pulled";
    private const string InLane = "lane";
    private const string Retried = "retried";
    private const string Dying = "dying";
    private const string Cancelled = "cancelled";
    private const string SlowlyRetried = "slowly";

    private readonly RunJobs _old = new(aging.Cluster, "old");
    private readonly RunJobs _jobs = new(aging.Cluster, "quarters");
    private readonly SoakLedger _ledger = new();
    private readonly LaneOrder _lanes = new(quarterCount + 1);
    private readonly ConcurrentDictionary<string, int> _requestCounts = [];
    private readonly ConcurrentDictionary<long, string> _runs = [];
    private readonly ConcurrentQueue<string> _broken = [];
    private readonly Random _random = new(seed);

    private Calendar Calendar => aging.Calendar;

    /// <summary>Creates the routes, a schedule, and the old jobs, which are due in the last year.</summary>
    public async Task PrepareAsync(string recipientUrl)
    {
        const long RetentionMs = 400 * Calendar.DayMs;
        var limits = $$"""{"finished_retention_ms":{{RetentionMs}},"dead_retention_ms":{{RetentionMs}}}""";
        await aging.AskAsync("PUT", $"/database/{Database}", limits);
        var route = new RouteSpec { WebhookUrl = recipientUrl, BackoffInitial = TimeSpan.FromMilliseconds(100) };
        foreach (var name in (string[])[Webhook, InLane, Retried, Dying, Cancelled])
        {
            await _jobs.Routes.PutAsync(name, route);
        }

        var pause = TimeSpan.FromMinutes(10);
        await _jobs.Routes.PutAsync(SlowlyRetried, route with { BackoffInitial = pause, BackoffMax = pause });
        await _jobs.Routes.PutAsync(Pulled, RouteSpec.ForWorkers);
        var every = TimeSpan.FromMilliseconds(AgingCluster.StepMs);
        await aging.Cluster.Client.Schedules("schedules", Database)
            .PutAsync(new ScheduleSpec { Id = "often", Route = Webhook, Meta = "{}", Every = every });
        await StoreAsync(_old, Enumerable.Range(0, OldCount).Select(number =>
            JobOf(Webhook, $"{Webhook}-old-{number}", quarterCount - (number % Calendar.QuartersPerYear))));
    }

    /// <summary>Stores the jobs that are due in a quarter.</summary>
    public async Task StoreAsync(int quarter)
    {
        var lane = Enumerable.Range(0, LaneLength)
            .Select(number => JobOf(InLane, LaneOrder.IdOf(quarter, number), quarter))
            .Select(job => job with { Lane = new JobLane($"{quarter}") });
        await StoreAsync(_jobs, [
            .. JobsOf(Webhook, WebhookCount, quarter),
            .. JobsOf(Pulled, PulledCount, quarter),
            .. JobsOf(Retried, FewCount, quarter),
            .. JobsOf(Dying, FewCount, quarter),
            .. lane]);
        foreach (var job in JobsOf(Cancelled, FewCount, quarter))
        {
            await _jobs.Jobs.CreateAsync(job);
            await _jobs.Jobs.CancelAsync(job.Id!);
        }
    }

    /// <summary>Creates, uses and deletes a database and a route whose names are never used again.</summary>
    public async Task VisitAsTenantAsync(int quarter)
    {
        var name = $"{Tenant}{quarter}";
        var tenant = new RunJobs(aging.Cluster, "jobs", name);
        await aging.AskAsync("PUT", $"/database/{name}", """{"jobs_max":10}""");
        await tenant.Routes.PutAsync(name, RouteSpec.ForWorkers);
        await tenant.Jobs.CreateAsync(RunJobs.JobOf("job", Calendar.NowMs, name));
        await tenant.Jobs.CancelAsync("job");
        await tenant.Routes.DeleteAsync(name);
        await aging.AskAsync("DELETE", $"/database/{name}");
    }

    /// <summary>Requires that no metric names a tenant. The last one was deleted hours ago.</summary>
    public async Task CheckTenantsAsync()
    {
        foreach (var node in aging.Cluster.Nodes)
        {
            var metrics = await AgingCluster.ReadMetricsAsync(node);
            if (Array.Find(metrics, static line => line.Contains(Tenant, StringComparison.Ordinal)) is { } left)
            {
                _broken.Enqueue($"{node.Name} still has the series {left}");
            }
        }
    }

    /// <summary>Waits until the jobs of a quarter have finished. A job that does not arrive counts as lost.</summary>
    public async Task AwaitJobsAsync(int quarter)
    {
        var endMs = Calendar.StartOf(quarter + 1);
        await new RunClock().WaitAsync(() => !_ledger.HasOpen(endMs));
        _ledger.GiveUp(endMs);
        await ChaosCluster.WaitUntilAsync("the jobs of the quarter to finish", async () =>
            await CountAsync("state=scheduled") + await CountAsync("state=claimed")
                + await CountAsync("state=retrying") == 0);
    }

    /// <summary>Requires that exactly the jobs within the retention can be read.</summary>
    public async Task CheckRetentionAsync(int quarter)
    {
        var expected = Math.Min(quarter, RetainedQuarters) * (WebhookCount + PulledCount + FewCount + LaneLength);
        var count = await CountAsync("state=delivered");
        if (count != expected)
        {
            _broken.Enqueue($"quarter {quarter} had {count} delivered jobs instead of {expected}");
        }
    }

    /// <summary>Lets the first attempt of a job fail. Its backoff is at most ten minutes.</summary>
    /// <returns>The job's id.</returns>
    public async Task<string> BeginRetryAsync(int quarter)
    {
        var job = JobOf(SlowlyRetried, $"{SlowlyRetried}-{quarter}", quarter);
        await _old.Jobs.CreateAsync(job);
        await ChaosCluster.WaitUntilAsync(
            $"{job.Id} to fail", async () => (await _old.ReadAsync(job.Id!)).AttemptCount > 0);
        return job.Id!;
    }

    public bool WasRetried(string id) => _requestCounts[id] > 1;

    /// <summary>Returns whether the schedule has run for a time between the given one and now.</summary>
    public bool HasRunSince(long sinceMs) => _runs.Keys.Any(ms => ms > sinceMs && ms <= Calendar.NowMs);

    public Task WorkAsync(CancellationToken stop) =>
        aging.Cluster.Client.Worker(Pulled, new WorkerOptions { Slots = PulledCount }, Database).RunAsync(
            (job, _) =>
            {
                _ledger.NoteArrival(job.Id, job.TriggerTime.ToUnixTimeMilliseconds(), Calendar.NowMs);
                return Task.FromResult(JobOutcome.Done);
            },
            stop);

    public Task ReceiveAsync(HttpContext http)
    {
        var headers = http.Request.Headers;
        if (headers["Time-Machine-Nominal-Time"] is [{ } nominal])
        {
            NoteRun(long.Parse(nominal, CultureInfo.InvariantCulture), headers["webhook-id"].ToString());
        }
        else
        {
            var id = Uri.UnescapeDataString(headers["Time-Machine-Job"].ToString());
            var dueMs = long.Parse(headers["Time-Machine-Trigger-Time"].ToString(), CultureInfo.InvariantCulture);
            http.Response.StatusCode = (int)Receive(headers["Time-Machine-Route"].ToString(), id, dueMs);
        }

        return http.Request.Body.CopyToAsync(Stream.Null, http.RequestAborted);
    }

    public void Judge(Report report)
    {
        var oldCount = _requestCounts.Keys.Count(static id => id.Contains("-old-", StringComparison.Ordinal));
        report.Say($"{_ledger.ArrivedCount:N0} jobs arrived, and {_ledger.RepeatCount:N0} deliveries were repeats");
        report.Say($"{oldCount:N0} of {OldCount:N0} jobs of the first day arrived in the last year");
        report.Say($"the schedule ran {_runs.Count:N0} times");
        report.Require(oldCount == OldCount, "old jobs are missing");
        report.Require(_ledger.Broken());
        report.Require(_lanes.Misplaced);
        report.Require(_broken);
    }

    private HttpStatusCode Receive(string route, string id, long dueMs)
    {
        var isFirst = _requestCounts.AddOrUpdate(id, 1, static (_, count) => count + 1) == 1;
        switch (route)
        {
            case Retried or SlowlyRetried when isFirst:
                return HttpStatusCode.InternalServerError;
            case SlowlyRetried:
                return HttpStatusCode.OK;
            case Cancelled:
                _broken.Enqueue($"{id} was sent");
                return HttpStatusCode.OK;
            case InLane:
                _lanes.NoteArrival(id);
                break;
        }

        _ledger.NoteArrival(id, dueMs, Calendar.NowMs);
        return route == Dying ? HttpStatusCode.Gone : HttpStatusCode.OK;
    }

    private void NoteRun(long nominalMs, string webhookId)
    {
        if (_runs.GetOrAdd(nominalMs, webhookId) != webhookId)
        {
            _broken.Enqueue($"the schedule ran twice for {nominalMs}");
        }
    }

    private async Task<long> CountAsync(string filter) =>
        (long)(await aging.AskAsync("GET", $"/count/{Database}?collection=quarters&{filter}"))["total"]!;

    private async Task StoreAsync(RunJobs collection, IEnumerable<JobSpec> jobs)
    {
        var list = jobs.ToList();
        list.ForEach(job => _ledger.Expect(job.Id!, job.TriggerTime!.Value.ToUnixTimeMilliseconds()));
        await collection.Jobs.CreateManyAsync(list);
    }

    private IEnumerable<JobSpec> JobsOf(string route, int count, int quarter) =>
        Enumerable.Range(0, count).Select(number => JobOf(route, $"{route}-{quarter}-{number}", quarter));

    private JobSpec JobOf(string route, string id, int quarter) =>
        RunJobs.JobOf(id, Calendar.StartOf(quarter) + DueAfterMs, route) with
        {
            Meta = $"\"{_random.GetHexString(MetaBytes)}\"",
        };
}
