using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Text.Json.Nodes;

namespace TimeMachine.Clients.Tests.Client;

/// <summary>A running worker, against a node that gives prepared responses.</summary>
public sealed class WorkerRunTests : HttpMessageHandler
{
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<JsonObject> _jobs = new();
    private readonly ConcurrentQueue<int> _maxes = new();
    private readonly ConcurrentQueue<JsonNode> _reports = new();
    private readonly ConcurrentQueue<string> _settled = new();
    private readonly ConcurrentQueue<string> _errors = new();
    private WorkerOptions _options = new();
    private WorkClock _time = new();
    private string _extended = "held";
    private int _leftCount;

    [Fact]
    public async Task A_worker_asks_only_for_its_free_slots()
    {
        var last = new TaskCompletionSource();
        _options = new() { Slots = 2 };

        await WorkAsync(["slow", "a", "b", "last"], async (job, _) =>
        {
            await (job.Id == "slow" ? last.Task : Task.FromResult(job.Id == "last" && last.TrySetResult()));
            return JobResult.Done;
        });

        Assert.Equal([2, 1, 1], _maxes.Take(3));
        Assert.Equal(4, _reports.Count(report => (string?)report["outcome"] == "done"));
    }

    [Theory]
    [InlineData("cancelled", 600_000, "a client has cancelled it")]
    [InlineData("lost", 600_000, "its lease is lost")]
    [InlineData("timed_out", 600_000, "the route's timeout is over")]
    [InlineData("unavailable", 1, "its lease may have lapsed")]
    public async Task A_handler_that_must_stop_is_canceled_and_the_report_says_why(string status, int lease, string why)
    {
        _extended = status;

        await WorkAsync(["a"], UntilCanceledAsync, lease);

        Assert.Contains(why, (string?)Assert.Single(_reports)["error"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_report_is_repeated_until_the_cluster_has_it()
    {
        Array.ForEach(["unavailable", "lost"], _settled.Enqueue);

        await WorkAsync(["a"], (_, _) => Task.FromResult(JobResult.Done));

        Assert.Equal(2, _reports.Count);
        Assert.Contains("c/a is done, but its lease was lost", Assert.Single(_errors), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stopping_worker_cancels_the_jobs_that_outlast_its_patience_and_reports_them()
    {
        _options = new() { StopWithin = TimeSpan.Zero };
        _time = new PatientClock();

        await WorkAsync(["a"], async (job, token) =>
        {
            await _stop.CancelAsync();
            return await UntilCanceledAsync(job, token);
        });

        Assert.Contains("the worker stops", (string?)Assert.Single(_reports)["error"], StringComparison.Ordinal);
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var body = (await request.Content!.ReadFromJsonAsync<JsonNode>(cancellationToken))!;
        object response = request.RequestUri!.Segments[^1] switch
        {
            "pull" => new { jobs = await PullAsync((int)body["max"]!) },
            "extend" => new { results = body["leases"]!.AsArray().Select(_ => new { status = _extended }) },
            _ => new { results = body["jobs"]!.AsArray().Select(job => new { status = Settle(job!) }).ToList() },
        };
        return new HttpResponseMessage { Content = JsonContent.Create(response) };
    }

    protected override void Dispose(bool disposing)
    {
        _stop.Dispose();
        base.Dispose(disposing);
    }

    private static async Task<JobResult> UntilCanceledAsync(PulledJob job, CancellationToken token) =>
        await new TaskCompletionSource<JobResult>().Task.WaitAsync(token);

    private async Task<List<JsonObject>> PullAsync(int max)
    {
        _maxes.Enqueue(max);
        var idle = _jobs.IsEmpty ? new TaskCompletionSource().Task.WaitAsync(_stop.Token) : Task.CompletedTask;
        await Task.WhenAny(idle);
        var jobs = new List<JsonObject>();
        while (jobs.Count < max && _jobs.TryDequeue(out var job))
        {
            jobs.Add(job);
        }

        return jobs;
    }

    /// <summary>Stops the worker after its last job.</summary>
    private string Settle(JsonNode report)
    {
        _reports.Enqueue(report);
        var status = _settled.TryDequeue(out var prepared) ? prepared : "settled";
        if (status != "unavailable" && Interlocked.Decrement(ref _leftCount) == 0)
        {
            _stop.Cancel();
        }

        return status;
    }

    private async Task WorkAsync(string[] ids, JobHandler handler, int leaseMs = 600_000)
    {
        _leftCount = ids.Length;
        Array.ForEach(ids, id => _jobs.Enqueue(JsonNode.Parse($$"""
            {"lease":"{{id}}","collection":"c","id":"{{id}}","meta":1,"webhook_id":"{{id}}","attempt":1,"fence":1,
            "trigger_time":1,"lease_ms":{{leaseMs}},"timeout_ms":3600000}
            """)!.AsObject()));
        using var client = new TimeMachineClient(new() { Urls = { "http://a" }, Handler = this, RetryClock = _time });
        var worker = client.Worker("r", _options with { OnError = (text, _) => _errors.Enqueue(text) });
        await worker.RunAsync(HandleAsync, _stop.Token);

        Task<JobResult> HandleAsync(PulledJob job, CancellationToken token)
        {
            _time.Start();
            return handler(job, token);
        }
    }

    /// <summary>Stands still until a job begins, so that the first pull is prompt on a slow machine too.</summary>
    private class WorkClock : TimeProvider
    {
        private long _startedAt;

        public void Start() => Interlocked.CompareExchange(ref _startedAt, base.GetTimestamp(), 0);

        public override long GetTimestamp() =>
            Interlocked.Read(ref _startedAt) is > 0 and var startedAt ? base.GetTimestamp() - startedAt : 0;
    }

    /// <summary>Stretches the worker's last waits, so that a report is in time on a slow machine too.</summary>
    private sealed class PatientClock : WorkClock
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime.TotalSeconds is 5 or 9 ? 60 * dueTime : dueTime, period);
    }
}
